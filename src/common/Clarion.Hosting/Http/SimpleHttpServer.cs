using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>An HTTP server that passes every request to one handler. It runs on <see cref="KestrelHost"/>.</summary>
public sealed class SimpleHttpServer : IAsyncDisposable
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly WebApplication application;

    private SimpleHttpServer(WebApplication application) => this.application = application;

    /// <summary>Starts a server on the configured endpoints. Dispose the server to stop it.</summary>
    /// <exception cref="IOException">The port is in use.</exception>
    /// <exception cref="SocketException">The address is not assigned to this host.</exception>
    public static async Task<SimpleHttpServer> StartAsync(
        Action<KestrelServerOptions> configure, RequestDelegate handler, CancellationToken cancellationToken)
    {
        var application = KestrelHost.CreateBuilder(configure).Build();
        try
        {
            application.Run(handler);
            await application.StartAsync(cancellationToken);
            return new SimpleHttpServer(application);
        }
        catch
        {
            await application.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Serves requests until canceled and retries every second if binding fails. The address may be assigned after the
    /// process starts, and the port may still belong to the process that is being replaced.
    /// </summary>
    /// <param name="configure">Sets the endpoints and limits of the server.</param>
    /// <param name="handler">Handles every request.</param>
    /// <param name="onListenFailed">Called once with the error message if the server cannot listen.</param>
    /// <param name="cancellationToken">Stops the server.</param>
    public static Task RunAsync(
        Action<KestrelServerOptions> configure,
        RequestDelegate handler,
        Action<string> onListenFailed,
        CancellationToken cancellationToken) => RunAsync(configure, handler, onListenFailed, null, cancellationToken);

    /// <summary>Serves requests, and passes the error of each attempt to listen, or null, to a callback.</summary>
    internal static async Task RunAsync(
        Action<KestrelServerOptions> configure,
        RequestDelegate handler,
        Action<string> onListenFailed,
        Action<string?>? onListenResult,
        CancellationToken cancellationToken)
    {
        var hasReportedFailure = false;
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await using var server = await StartAsync(configure, handler, cancellationToken);
                onListenResult?.Invoke(null);
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }
            catch (Exception exception) when (exception is IOException or SocketException)
            {
                if (!hasReportedFailure)
                    onListenFailed(exception.Message);
                hasReportedFailure = true;
                onListenResult?.Invoke(exception.GetBaseException().Message);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            await Task.Delay(RetryDelay, TimeProvider.System, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Adds an endpoint. A null address binds all IPv4 and IPv6 addresses, or only IPv4 on a host without IPv6.
    /// </summary>
    internal static void Listen(
        KestrelServerOptions options, IPAddress? address, int port, Action<ListenOptions> configure)
    {
        if (address is null)
            options.ListenAnyIP(port, configure);
        else
            options.Listen(address, port, configure);
    }

    /// <summary>Stops listening and waits for in-flight requests until the token is canceled.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => application.StopAsync(cancellationToken);

    /// <summary>Stops immediately and aborts all connections, so that no client can delay a shutdown.</summary>
    public async ValueTask DisposeAsync()
    {
        await application.StopAsync(new CancellationToken(canceled: true));
        await application.DisposeAsync();
    }
}
