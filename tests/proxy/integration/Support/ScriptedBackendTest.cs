using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using Clarion.Routing.Snapshots;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Base class for proxy tests whose backend sends scripted responses.</summary>
public abstract class ScriptedBackendTest : ProxyTest
{
    protected async Task<HttpResponseMessage> PostAsync(string body)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/x")
        {
            Content = new StringContent(body),
        };
        request.Headers.Host = "a.example";
        return await Client.SendAsync(request, Cancellation);
    }

    protected Task ServeAsync(HttpRule rule, string firstEndpoint, string secondEndpoint) =>
        Proxy.ApplySnapshotAsync(new RoutingSnapshot(
        [new GatewayPort("a/front", Port, Port, [new GatewayListener("http", "", [rule])])],
        new Dictionary<string, IReadOnlyList<string>> { ["pod"] = [Backend.Endpoint],
            ["scripted"] = [firstEndpoint, secondEndpoint] }));

    /// <summary>A backend that sends the scripted responses in order, each on a new connection.</summary>
    protected sealed class ScriptedBackend : IDisposable
    {
        private readonly Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        private readonly TaskCompletionSource requestReceived = new();
        private readonly System.Security.Cryptography.X509Certificates.X509Certificate2? certificate;

        public ScriptedBackend(
            string[] responses, System.Security.Cryptography.X509Certificates.X509Certificate2? certificate = null)
        {
            this.certificate = certificate;
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            socket.Listen();
            _ = AcceptConnectionsAsync(responses);
        }

        public string Endpoint => $"{socket.LocalEndPoint}";

        public List<string> Requests { get; } = [];

        public Task RequestReceived => requestReceived.Task;

        public void Dispose() => socket.Dispose();

        private async Task AcceptConnectionsAsync(string[] responses)
        {
            foreach (var response in responses)
            {
                using var client = await socket.AcceptAsync();
                try
                {
                    await RespondAsync(client, response);
                }
                catch (Exception exception) when (exception is IOException
                    or System.Security.Authentication.AuthenticationException)
                {
                    // The proxy rejected the certificate.
                }
            }
        }

        private async Task RespondAsync(Socket client, string response)
        {
            Stream stream = new NetworkStream(client);
            if (certificate is not null)
            {
                var encrypted = new SslStream(stream);
                await encrypted.AuthenticateAsServerAsync(certificate);
                stream = encrypted;
            }

            var buffer = new byte[200_000];
            var length = 0;
            while (!IsComplete(Encoding.ASCII.GetString(buffer, 0, length))
                && await stream.ReadAsync(buffer.AsMemory(length)) is var count and > 0)
                length += count;
            Requests.Add(Encoding.ASCII.GetString(buffer, 0, length));
            requestReceived.TrySetResult();
            if (response == "reset")
            {
                client.LingerState = new LingerOption(true, 0);
                return;
            }

            await stream.WriteAsync(Encoding.ASCII.GetBytes(
                $"HTTP/1.1 {response} X\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"));
            client.Shutdown(SocketShutdown.Send);
        }

        private static bool IsComplete(string request)
        {
            var headersEnd = request.IndexOf("\r\n\r\n", StringComparison.Ordinal);
            if (headersEnd < 0)
                return false;
            var line = request.Split("\r\n").FirstOrDefault(
                header => header.StartsWith("Content-Length: ", StringComparison.Ordinal));
            var contentLength = line is null ? 0 : int.Parse(line["Content-Length: ".Length..], null);
            return request.Length - headersEnd - 4 >= contentLength;
        }
    }
}
