using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;

namespace Clarion.Routing.Budgets;

/// <summary>Measures the parts of an object that become proxy configuration.</summary>
internal static class ConfigSize
{
    private static readonly string[] CopiedAnnotations =
        [Annotations.SourceRanges, Annotations.TrustedProxies, Annotations.ExternalAuth];

    /// <summary>Returns the length of a value in JSON, in bytes. An escaped character takes six bytes.</summary>
    public static long Measure<T>(T value, JsonTypeInfo<T> json) =>
        JsonSerializer.SerializeToUtf8Bytes(value, json).Length;

    /// <summary>Returns the length of the annotations that are copied to each rule or listener of an object.</summary>
    public static long MeasureAnnotations(ObjectMeta metadata) =>
        CopiedAnnotations.Sum(name => metadata.Annotations?.GetValueOrDefault(name)?.Length ?? 0);
}
