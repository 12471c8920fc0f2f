namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The ports and the path at which a proxy serves one trial.</summary>
/// <param name="Port">The port for the combination's client.</param>
/// <param name="HttpPort">The port for cleartext HTTP/1.1.</param>
internal sealed record Entrance(int Port, int HttpPort, string Path);

/// <summary>One run of a combination through one proxy. Its endpoints are dedicated to it.</summary>
internal abstract class Trial : IDisposable
{
    /// <summary>The number of endpoints, which is the number of ingress-nginx's attempts.</summary>
    protected const int EndpointCount = 3;

    /// <summary>The time after which a trial counts as hanging. It is below the default timeouts.</summary>
    protected static readonly TimeSpan HangTimeout = TimeSpan.FromSeconds(20);

    public abstract Combination Combination { get; }

    /// <summary>The loopback ports of the endpoints.</summary>
    public abstract IReadOnlyList<int> EndpointPorts { get; }

    /// <summary>Waits long enough for an idle proxy to act on what it has received.</summary>
    public static Task PauseAsync(CancellationToken cancellation) =>
        Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellation);

    public abstract Task<Outcome> RunAsync(Entrance entrance);

    public abstract void Dispose();
}
