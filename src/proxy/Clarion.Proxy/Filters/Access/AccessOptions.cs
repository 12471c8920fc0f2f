using Clarion.Proxy.Capacity;


namespace Clarion.Proxy.Filters.Access;

/// <summary>The environment of the access controls. Tests replace the defaults.</summary>
internal sealed record AccessOptions
{
    /// <summary>The CA certificates for key set URLs in PEM format, or null for the system trust store.</summary>
    public string? JwksCaCertificates { get; init; }

    /// <summary>The scheduler that verifies passwords, or null for the dedicated threads of the process.</summary>
    public FairScheduler? PasswordScheduler { get; init; }

    /// <summary>The scheduler that verifies tokens, or null for <see cref="FairScheduler.Shared"/>.</summary>
    public FairScheduler? TokenScheduler { get; init; }
}
