using System.Net;
using System.Net.Sockets;
using Clarion.Proxy.Listeners;

namespace Clarion.Tests.Integration.Proxy.Listeners;

public sealed class PortListenerTests : ProxyTest
{
    /// <summary>Accepting on a closed socket throws, which would end a shutdown before the open requests.</summary>
    [Fact]
    public async Task Socket_stays_open_until_the_accept_loop_has_ended()
    {
        var accepted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var resume = new ManualResetEventSlim();
        var listener = new PortListener(Port, PauseAcceptLoop, Proxy.Capacity.Connections);
        Connect();
        await accepted.Task.WaitAsync(Cancellation);

        var disposal = listener.DisposeAsync();
        var error = Record.Exception(Connect);
        resume.Set();
        await disposal;

        Assert.Null(error);

        Task PauseAcceptLoop(Socket client)
        {
            client.Dispose();
            accepted.SetResult();
            resume.Wait(Cancellation);
            return Task.CompletedTask;
        }
    }

    private void Connect()
    {
        using var client = new TcpClient();
        client.Connect(IPAddress.Loopback, Port);
    }
}
