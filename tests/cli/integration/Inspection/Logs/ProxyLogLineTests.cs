using System.Buffers;
using Clarion.Inspection.Logs;
using Clarion.Primitives;
using Clarion.Proxy.Telemetry.AccessLogs;

namespace Clarion.Tests.Integration.Inspection.Logs;

/// <summary>Parses what the proxy's own formatters write.</summary>
public sealed class ProxyLogLineTests
{
    private const string Hostile = "a\" 404 [x] \\x22 - \n\"b";

    private static readonly DateTimeOffset Now = new(2027, 1, 4, 12, 0, 0, 250, TimeSpan.Zero);

    [Theory]
    [InlineData(false, "shop/canary:80")]
    [InlineData(true, "shop-canary-80")]
    public void Request_keeps_its_fields_whatever_the_client_sends(bool isNginx, string backend)
    {
        var request = WriteAndParse(isNginx, new AccessLogEntry
        {
            Method = "GET", Protocol = "HTTP/1.1", Host = "shop.example", Target = $"/{Hostile}", Status = 201,
            Duration = TimeSpan.FromSeconds(1.5), Client = "2001:db8::7", User = Hostile, UserAgent = Hostile,
            Referer = Hostile, BytesOut = 9, Route = RouteId.Parse("shop/www"), Rule = 0,
            Backend = BackendId.Parse("shop/canary:80"), MainBackend = BackendId.Parse("shop/web:80"),
            Endpoint = "[fd00::1]:80", BackendStatus = 200, BackendTime = TimeSpan.FromSeconds(1), Retries = 1,
            LoginTime = TimeSpan.FromSeconds(0.1), RequestId = "4f2a",
        });

        Assert.Equal(
            ($"/{Hostile}", Hostile, Hostile, Hostile),
            (request.Target, request.User, request.UserAgent, request.Referer));
        Assert.Equal(
            (Now, "GET", 201, 1_500_000L, "2001:db8::7", 9L),
            (request.Time, request.Method, request.Status, request.Micros, request.Client, request.BytesOut));
        Assert.Equal(
            (backend, "[fd00::1]:80", 200, 1_000_000L, "4f2a"),
            (request.Backend, request.Pod, request.BackendStatus, request.BackendMicros, request.RequestId));
        Assert.Null(request.OtherFields);
    }

    [Theory]
    [InlineData(false, "GET", "Request")]
    [InlineData(true, "GET", "Request")]
    [InlineData(false, null, "Connection")]
    [InlineData(true, null, "Connection")]
    public void Line_without_optional_fields_is_read(bool isNginx, string? method, string kind)
    {
        var request = WriteAndParse(
            isNginx, new AccessLogEntry { Method = method, Protocol = "TCP", Status = 404, Client = "192.0.2.1" });
        Assert.Equal((kind, "192.0.2.1", null), (request.Kind, request.Client, request.Pod));
    }

    private static LoggedRequest WriteAndParse(bool isNginx, AccessLogEntry entry)
    {
        var line = new ArrayBufferWriter<byte>();
        if (isNginx)
            NginxLogFormat.Write(line, Now.UtcDateTime, entry);
        else
            JsonLogFormat.Write(line, Now.UtcDateTime, entry);
        return Assert.IsType<LoggedRequest>(ProxyLogLine.Parse(line.WrittenSpan, Now).Request);
    }
}
