namespace Clarion.Translation.Inputs;

/// <summary>The limits that multi-tenancy places on each namespace.</summary>
/// <param name="Bytes">The summed size of the namespace's objects.</param>
/// <param name="Ports">The ports of its Gateways and ListenerSets, which each occupy a port on every proxy.</param>
public sealed record NamespaceLimits(long Bytes, int Ports = NamespaceLimits.DefaultPorts)
{
    public const int DefaultMebibytes = 16;
    public const int DefaultPorts = 256;
    internal const int Mebibyte = 1024 * 1024;

    /// <summary>The limits without multi-tenancy, where the namespaces trust each other.</summary>
    public static NamespaceLimits None { get; } = new(long.MaxValue, int.MaxValue);

    public static NamespaceLimits FromMebibytes(int mebibytes = DefaultMebibytes, int ports = DefaultPorts) =>
        new((long)mebibytes * Mebibyte, ports);
}

/// <summary>The reason why an object is not served.</summary>
/// <param name="AllowsGuard">Whether the object may keep rules that block its protected requests.</param>
internal sealed record Rejection(Diagnostic Error, bool AllowsGuard = true);
