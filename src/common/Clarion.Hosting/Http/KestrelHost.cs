using System.Net.Sockets;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Clarion.Hosting.Http;

/// <summary>Configures the ASP.NET host for an HTTP server that is one part of a larger process.</summary>
public static class KestrelHost
{
    /// <summary>
    /// Creates an empty builder with Kestrel. The host reads no environment variables or appsettings files, has no log
    /// providers, and does not handle signals.
    /// </summary>
    /// <param name="configure">Sets the endpoints and limits of the server.</param>
    public static WebApplicationBuilder CreateBuilder(Action<KestrelServerOptions> configure)
    {
        // The default content root is the working directory, which may have been deleted.
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.AddSingleton<IHostLifetime>(new CallerControlledLifetime());
        builder.Services.Configure<SocketTransportOptions>(options => options.CreateBoundListenSocket = address =>
            address is UnixDomainSocketEndPoint unixAddress
                ? UnixSocket.Bind(unixAddress)
                : SocketTransportOptions.CreateDefaultBoundListenSocket(address));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(options =>
        {
            options.AddServerHeader = false;
            configure(options);
        });
        return builder;
    }

    /// <summary>
    /// Replaces the default console lifetime, which would intercept SIGTERM and SIGINT. The component decides how it
    /// reacts to a signal and when its servers stop.
    /// </summary>
    private sealed class CallerControlledLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
