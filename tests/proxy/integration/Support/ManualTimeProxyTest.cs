using Clarion.Proxy.Filters.Access;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>
/// The base class for tests of a proxy whose clock advances only when the test advances it, so that no timeout can
/// expire because the machine is busy. The periodic check for HTTP/1.1 clients that have disconnected also runs only
/// while the clock advances.
/// </summary>
public abstract class ManualTimeProxyTest : ProxyTest
{
    protected ManualTimeProxyTest()
        : this(accessOptions: null)
    {
    }

    private protected ManualTimeProxyTest(AccessOptions? accessOptions)
        : this(new ManualTime(), accessOptions)
    {
    }

    private ManualTimeProxyTest(ManualTime time, AccessOptions? accessOptions)
        : base(time, accessOptions) => Time = time;

    protected ManualTime Time { get; }

    /// <summary>
    /// Waits until the proxy has received a request, and then lets a timeout of that request expire. Advancing the
    /// clock earlier could close the connection as silent.
    /// </summary>
    /// <param name="task">The operation that the timeout ends. It must not complete earlier.</param>
    protected async Task ExpireAsync(Task task, TimeSpan timeout)
    {
        var connections = Proxy.Capacity.Connections;
        await Eventually.WaitUntilAsync(
            "the proxy has received the request", TimeSpan.FromMinutes(1),
            _ => Task.FromResult(connections.All.Any(connection => connection.HasRequests)), Cancellation);
        await Time.ExpireAsync(task, timeout, Cancellation);
    }
}
