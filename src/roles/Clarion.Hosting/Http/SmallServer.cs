using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>An HTTP server that passes every request to one handler. It runs on <see cref="KestrelHost"/>.</summary>
public sealed class SmallServer : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly WebApplication application;

    private SmallServer(WebApplication application) => this.application = application;

    /// <summary>Starts listening where it is configured to; disposing the server ends it.</summary>
    /// <exception cref="IOException">The port is taken.</exception>
    /// <exception cref="SocketException">This machine does not have the address.</exception>
    public static async Task<SmallServer> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate answer, CancellationToken cancellationToken)
    {
        var application = KestrelHost.CreateBuilder(configure).Build();
        try
        {
            application.Run(answer);
            await application.StartAsync(cancellationToken);
            return new SmallServer(application);
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Listens until cancelled. An address may come later than the process, and a port be free only when the process
    /// that is being replaced has ended: nothing needs a restart to heal.
    /// </summary>
    /// <param name="configure">Where it listens, and its limits.</param>
    /// <param name="answer">Answers every request.</param>
    /// <param name="tell">Told once why it cannot listen.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task RunAsync(
        Action<KestrelServerOptions> configure,
        RequestDelegate answer,
        Action<string> tell,
        CancellationToken cancellationToken)
    {
        var isTold = false;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await using var server = await StartAsync(configure, answer, cancellationToken);
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }
            catch (Exception problem) when (problem is IOException or SocketException)
            {
                if (!isTold)
                    tell(problem.Message);
                isTold = true;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            await Task.Delay(RetryDelay, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Null: on all addresses, IPv6 and IPv4, or IPv4 alone on a machine without IPv6.</summary>
    internal static void Listen(
        KestrelServerOptions options, IPAddress? address, int port, Action<ListenOptions> configure)
    {
        if (address is null)
            options.ListenAnyIP(port, configure);
        else
            options.Listen(address, port, configure);
    }

    /// <summary>Stops listening, and waits for requests in flight until it is cancelled.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => application.StopAsync(cancellationToken);

    /// <summary>Stops immediately and aborts all connections, so that no client can delay a shutdown.</summary>
    public async ValueTask DisposeAsync()
    {
        await application.StopAsync(new CancellationToken(canceled: true));
        await application.DisposeAsync();
    }
}
