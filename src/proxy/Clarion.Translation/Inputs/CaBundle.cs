using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>The result of parsing CA certificates. Exactly one of the values is null.</summary>
/// <param name="Pem">The certificates, without any other text.</param>
public sealed record CaBundle(string? Pem, PemProblem? Problem = null)
{
    /// <summary>The certificates that are not self-signed.</summary>
    public ValueArray<IssuerName> Intermediates { get; init; }
}
