using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Clarion.Api.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>Sends one request of <c>clarion check</c>. It follows no redirect.</summary>
internal sealed partial class SiteClient(TimeProvider time)
{
    /// <summary>The time for one request. It exceeds the proxy's timeout for an authorization server.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(12);

    public async Task<SiteResponse> SendAsync(SiteRequest request, CancellationToken cancellationToken)
    {
        var isConnected = false;
        CertificateVerdict? certificate = null;
        var probe = new HttpProbe(Timeout, time)
        {
            Connect = async token =>
            {
                var socket = await ConnectAsync(request, token);
                isConnected = true;
                return socket;
            },
            OnCertificate = (_, chain, _) => certificate = CertificateVerdict.Inspect(request.Url.IdnHost, chain),
            ReadsPage = true,
        };
        using var message = CreateMessage(request);
        var result = await probe.SendAsync(message, cancellationToken);
        return CreateResponse(request, result) with { IsConnected = isConnected, Certificate = certificate };
    }

    private static HttpRequestMessage CreateMessage(SiteRequest request)
    {
        var message = new HttpRequestMessage(HttpMethod.Get, request.Url);
        message.Headers.UserAgent.ParseAdd("clarion-check");
        message.Headers.Add(CheckRequestView.IdHeader, request.Id);
        // Login servers redirect only the clients that accept HTML.
        message.Headers.Accept.ParseAdd("text/html, */*; q=0.8");
        message.Headers.AcceptEncoding.ParseAdd("gzip");
        if (request.Cookies.Length > 0)
            message.Headers.TryAddWithoutValidation("Cookie", request.Cookies);
        return message;
    }

    private static SiteResponse CreateResponse(SiteRequest request, HttpProbeResult result)
    {
        var proxyStatus = ProxyStatusPattern().Match(string.Join(',', result.GetHeaders("proxy-status")));
        var response = new SiteResponse(request)
        {
            Status = result.Status,
            Error = result.IsTimeout ? $"No complete response within {Timeout.TotalSeconds:0} s" : result.Error,
            SetCookies = result.GetHeaders("set-cookie"),
            ProxyStatus = proxyStatus.Success ? proxyStatus.Groups[1].Value : null,
        };
        var isRedirect = result.Status is 301 or 302 or 303 or 307 or 308;
        if (!isRedirect || result.GetHeaders("location") is not [var target, ..])
            return response;
        return Uri.TryCreate(request.Url, target, out var location)
            ? response with { Location = location }
            : response with { Status = 0, Error = $"The Location header of the response {result.Status} is not a URL" };
    }

    private static async Task<Socket> ConnectAsync(SiteRequest request, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(request.Address.ToIPAddress(), request.Url.Port);
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    [GeneratedRegex("clarion;[^,]* details=\"([A-Za-z]{1,40})\"")]
    private static partial Regex ProxyStatusPattern();
}
