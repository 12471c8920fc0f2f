using Clarion.Api.Meta;

namespace Clarion.Api.Core;

/// <summary>core/v1 ConfigMap.</summary>
public sealed record ConfigMap : ApiObject
{
    public IReadOnlyDictionary<string, string>? Data { get; init; }
}
