using Clarion.Inspection.Logs;

namespace Clarion.Tests.Integration.Inspection.Logs;

public sealed class NginxLineParserTests
{
    private const string Line =
        """2001:db8::7 - ann [04/Jan/2027:13:00:00 +0100] "POST /a\x22b HTTP/2.0" 201 512 "https://a.example/" """
        + "\"caf\\xC3\\xA9 [x] \\x22 404\" 90 1.250 [shop-web-80] [shop-canary-80] "
        + "10.0.0.1:80, 10.0.0.2:80 0, 512 0.001, 1.200 502, 201 4f2a";

    private static readonly DateTimeOffset Noon = new(2027, 1, 4, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Request_has_the_decoded_fields_and_the_last_attempt()
    {
        var request = NginxLineParser.Parse(Line, Noon.AddMilliseconds(300))!;

        Assert.Equal(
            ("2001:db8::7", "ann", "POST", "/a\"b", 201, "https://a.example/", "café [x] \" 404"),
            (request.Client, request.User, request.Method, request.Target, request.Status, request.Referer,
                request.UserAgent));
        Assert.Equal((90L, 512L, 1_250_000L), (request.BytesIn, request.BytesOut, request.Micros));
        Assert.Equal(
            ("shop-canary-80", "10.0.0.2:80", 1_200_000L, 201, "4f2a"),
            (request.Backend, request.Pod, request.BackendMicros, request.BackendStatus, request.RequestId));
        Assert.Equal(Noon.AddMilliseconds(300), request.Time);
    }

    [Fact]
    public void Delayed_line_stays_in_its_second() =>
        Assert.Equal(Noon.AddSeconds(1).AddTicks(-1), NginxLineParser.Parse(Line, Noon.AddSeconds(9))!.Time);

    [Fact]
    public void Connection_has_its_client_sizes_and_duration()
    {
        var request = NginxLineParser.Parse("[192.0.2.1] [04/Jan/2027:12:00:00 +0000] TCP 200 30 7 2.500", Noon)!;
        Assert.Equal(
            ("Connection", "192.0.2.1", 7L, 30L, 2_500_000L),
            (request.Kind, request.Client, request.BytesIn, request.BytesOut, request.Micros));
    }

    [Fact]
    public void Line_that_is_cut_before_its_last_field_is_rejected() => Assert.All(
        Enumerable.Range(0, Line.IndexOf("10.0.0.2", StringComparison.Ordinal)),
        length => Assert.Null(NginxLineParser.Parse(Line[..length], Noon)));
}
