using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>Identifies a route of any kind, or another object that can be rejected.</summary>
/// <param name="Kind">The route's kind, such as <c>HTTPRoute</c>.</param>
public readonly record struct RouteId(string Kind, ObjectKey Key);
