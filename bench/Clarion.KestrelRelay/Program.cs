using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Clarion.KestrelRelay;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;

// Runs the minimal relay that `bench/scenarios gateway` measures as the floor for a proxy that is built on Kestrel.
if (args is not [var backend, var http1Port, var http2Port, var tlsPort, var certificateFile, var keyFile])
{
    await Console.Error.WriteLineAsync(
        "usage: Clarion.KestrelRelay BACKEND_IP:PORT HTTP1_PORT HTTP2_PORT TLS_PORT CERTIFICATE_FILE KEY_FILE");
    return 2;
}

// Socket continuations run inline, as they do in the Gateway's proxy.
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
using var certificate = X509Certificate2.CreateFromPemFile(certificateFile, keyFile);
var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
builder.WebHost.UseKestrelCore().UseSockets(options =>
{
    options.IOQueueCount = 0;
    options.UnsafePreferInlineScheduling = true;
    options.WaitForDataBeforeAllocatingBuffer = false;
}).ConfigureKestrel(options =>
{
    options.AddServerHeader = false;
    options.Listen(CreateEndPoint(http1Port), endpoint => endpoint.Protocols = HttpProtocols.Http1);
    options.Listen(CreateEndPoint(http2Port), endpoint => endpoint.Protocols = HttpProtocols.Http2);
    options.Listen(CreateEndPoint(tlsPort), endpoint => endpoint.UseHttps(
        new HttpsConnectionAdapterOptions { ServerCertificate = certificate }));
});
await using var host = builder.Build();
await host.Services.GetRequiredService<IServer>()
    .StartAsync(new Relay(IPEndPoint.Parse(backend)), CancellationToken.None);
await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System);
return 0;

static IPEndPoint CreateEndPoint(string port) =>
    new IPEndPoint(IPAddress.Loopback, int.Parse(port, CultureInfo.InvariantCulture));
