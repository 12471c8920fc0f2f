using System.Net.WebSockets;
using System.Security.Cryptography;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>
/// Connects to a port of a pod from inside that pod, like <c>kubectl port-forward</c>. It uses the WebSocket protocol
/// <c>v4.channel.k8s.io</c>, in which the first byte of each message is its channel.
/// </summary>
public static class PortForwarding
{
    private const byte DataChannel = 0;

    /// <summary>The length of the first message on each of the two channels, which only repeats the port.</summary>
    private const int GreetingLength = 3;

    /// <summary>Sends data to the port, and returns the start of the reply.</summary>
    /// <returns>At least one byte, or none if the port has rejected or closed the connection.</returns>
    public static Task<ApiResult<byte[]>> ExchangeWithPodAsync(
        this KubernetesClient client, (ObjectKey Key, int Port) pod, byte[] data, TimeSpan timeout,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        var request = new ApiRequest(ApiOperation.Create("get", Kinds.Pod, pod.Key, "portforward"))
        {
            Query = [("ports", $"{pod.Port}")],
            Headers = new Dictionary<string, string>
            {
                ["Connection"] = "Upgrade",
                ["Upgrade"] = "websocket",
                ["Sec-WebSocket-Version"] = "13",
                ["Sec-WebSocket-Key"] = Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)),
                ["Sec-WebSocket-Protocol"] = "v4.channel.k8s.io",
            },
            IsUpgrade = true,
            IsRetryDisabled = true,
        };
        return client.RequestSender.SendAsync(
            request, (response, token) => ExchangeAsync(response, data, token), timeout, cancellationToken);
    }

    private static async Task<byte[]> ExchangeAsync(
        HttpResponseMessage response, byte[] data, CancellationToken cancellationToken)
    {
        using var socket = WebSocket.CreateFromStream(
            await response.Content.ReadAsStreamAsync(cancellationToken), new WebSocketCreationOptions());
        var buffer = new byte[256];
        try
        {
            await socket.ReceiveAsync(buffer.AsMemory(0, GreetingLength), cancellationToken);
            await socket.ReceiveAsync(buffer.AsMemory(0, GreetingLength), cancellationToken);
            byte[] message = [DataChannel, .. data];
            await socket.SendAsync(message, WebSocketMessageType.Binary, endOfMessage: true, cancellationToken);
            var reply = await socket.ReceiveAsync(buffer, cancellationToken);
            return reply.Count > 0 && buffer[0] == DataChannel ? buffer[1..reply.Count] : [];
        }
        catch (WebSocketException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }
}
