using Clarion.Api.Meta;

namespace Clarion.Api.Gateways;

/// <summary>
/// gateway.networking.k8s.io/v1 ReferenceGrant: allows objects in other namespaces to reference objects in the grant's
/// namespace.
/// </summary>
public sealed record ReferenceGrant : ApiObject
{
    public ReferenceGrantSpec Spec { get; init => field = value ?? new(); } = new();
}

/// <summary>gateway.networking.k8s.io/v1 ReferenceGrant <c>spec</c>.</summary>
public sealed record ReferenceGrantSpec
{
    public IReadOnlyList<ReferenceGrantFrom> From { get; init => field = value ?? []; } = [];

    public IReadOnlyList<ReferenceGrantTo> To { get; init => field = value ?? []; } = [];
}

/// <summary>gateway.networking.k8s.io/v1 ReferenceGrant <c>spec.from[]</c>.</summary>
public sealed record ReferenceGrantFrom(string Group, string Kind, string Namespace);

/// <summary>gateway.networking.k8s.io/v1 ReferenceGrant <c>spec.to[]</c>.</summary>
/// <param name="Name">The name of the target. Null or empty allows all objects of the kind.</param>
public sealed record ReferenceGrantTo(string Group, string Kind, string? Name = null);
