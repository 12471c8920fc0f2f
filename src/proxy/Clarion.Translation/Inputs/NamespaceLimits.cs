namespace Clarion.Translation.Inputs;

/// <summary>The limits that multi-tenancy places on each namespace.</summary>
/// <param name="Bytes">The summed <see cref="ObjectSize"/> of the namespace's objects.</param>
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

/// <summary>The length of an object, including what the proxies copy and compile for it.</summary>
/// <param name="Bytes">The part that only this object needs.</param>
internal sealed record ObjectSize(long Bytes)
{
    /// <summary>The size of the rules that block the requests of a rejected route or Ingress.</summary>
    public long GuardBytes { get; init; }

    /// <summary>The parts that count once for a namespace, such as a TLS Secret.</summary>
    public IEnumerable<(string Name, long Bytes)> Shared { get; init; } = [];

    /// <summary>A name for each proxy port that the object needs.</summary>
    public IEnumerable<string> Ports { get; init; } = [];
}

/// <summary>The reason why an object is not served.</summary>
/// <param name="AllowsGuard">Whether the object may keep rules that block its protected requests.</param>
internal sealed record Rejection(Diagnostic Error, bool AllowsGuard = true);
