using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Clarion.Translation.Budgets;

/// <summary>Measures the parts of an object that become proxy configuration.</summary>
internal static class ConfigSize
{
    /// <summary>Returns the length of a value in JSON, in bytes. An escaped character takes six bytes.</summary>
    public static long Measure<T>(T value, JsonTypeInfo<T> json) =>
        JsonSerializer.SerializeToUtf8Bytes(value, json).Length;
}
