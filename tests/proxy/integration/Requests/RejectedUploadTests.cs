using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Proxy.Requests;

/// <summary>Tests that a real client gets the response that ends its upload.</summary>
[NeedsTools]
public sealed class RejectedUploadTests : TlsProxyTest
{
    [Theory]
    [InlineData("--http1.1")]
    [InlineData("--http2")]
    public async Task Curl_gets_the_status_during_a_slow_upload(string version)
    {
        await ServeTlsAsync(null, CreateListener("a.example").WithRules([], []));

        var status = await new Command(
            "curl", "--silent", "--insecure", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}",
            version, "--header", "Expect:", "--limit-rate", "200k", "--upload-file", typeof(object).Assembly.Location,
            "--connect-to", $"::127.0.0.1:{Port}", "https://a.example/file").RunOrThrowAsync(Cancellation);

        Assert.Equal("404", status);
    }
}
