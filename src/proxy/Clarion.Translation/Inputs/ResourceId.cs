using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>Identifies an object of any kind.</summary>
/// <param name="Kind">The object's kind, such as <c>HTTPRoute</c>.</param>
public readonly record struct ResourceId(string Kind, ObjectKey Key);
