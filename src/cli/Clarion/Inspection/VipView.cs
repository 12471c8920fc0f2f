namespace Clarion.Inspection;

/// <summary>The observed state of the API server's virtual IPs.</summary>
/// <param name="Unchecked">One sentence for each check that could not be made.</param>
internal sealed record VipView(
    IReadOnlyList<ObservedVip> Addresses, IReadOnlyList<Diagnostic> Findings, IReadOnlyList<string> Unchecked)
{
    public static readonly VipView Empty = new([], [], []);
}

/// <summary>A virtual IP of the API server.</summary>
/// <param name="Owners">The distinct owners that the agents report, or null if no agent could be queried.</param>
internal sealed record ObservedVip(IpAddress Address, IReadOnlyList<string>? Owners);
