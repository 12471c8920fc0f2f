namespace Clarion.Migration.Verification;

/// <summary>The address of one of the two proxies that are compared.</summary>
/// <param name="Host">A hostname, or an IP without brackets.</param>
public sealed record ProxyAddress(string Host, int HttpPort = 80, int HttpsPort = 443)
{
    /// <summary>The object in which the address was discovered, or null if the user specified it.</summary>
    public string? Source { get; init; }

    public int GetPort(bool usesTls) => usesTls ? HttpsPort : HttpPort;

    public string FormatEndpoint(bool usesTls) =>
        Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{GetPort(usesTls)}" : $"{Host}:{GetPort(usesTls)}";

    public override string ToString() =>
        $"{FormatEndpoint(usesTls: false)},{HttpsPort}{(Source is null ? "" : $" (from {Source})")}";
}
