using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The ports of nginx, of the Ingresses or of the routes. Each batch of trials uses them again.</summary>
internal sealed class FrontPorts
{
    private readonly List<int> streamPorts = [];

    public int Http { get; } = FreePorts.Take(1)[0];

    public int Https { get; } = FreePorts.Take(1)[0];

    /// <summary>The port for cleartext HTTP/2, for which nginx before 1.25 needs a separate one.</summary>
    public int? H2c { get; init; }

    public static string GetPath(int index) => $"/trial-{index}/";

    /// <summary>Returns where a batch's trial with the given index is served.</summary>
    public Entrance GetEntrance(int index, Combination combination)
    {
        var port = combination switch
        {
            { UsesHttpPorts: false } => GetStreamPort(index),
            TcpCombination { ClientUsesTls: true } => Https,
            TcpCombination { Client: ClientVersion.Http2 } => H2c ?? Http,
            _ => Http,
        };
        return new Entrance(port, Http, GetPath(index));
    }

    public int GetStreamPort(int index)
    {
        lock (streamPorts)
        {
            streamPorts.AddRange(FreePorts.Take(Math.Max(0, index + 1 - streamPorts.Count)));
            return streamPorts[index];
        }
    }
}
