using System.Reflection;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Tests the reply, the side at fault and the retry permission of failures.</summary>
public sealed class FailureTests
{
    [Fact]
    public void Every_documented_reason_has_exactly_one_failure()
    {
        var failures = GetConstants<Failure>(typeof(Failure)).Where(failure => !failure.HasCause);

        Assert.Equal(
            GetConstants<string>(typeof(LocalReplyReason)).Order(),
            failures.Select(failure => failure.Reason).Order());
    }

    [Theory]
    [InlineData("NoEndpoints", "503 NoReadyPod Upstream Never")]
    [InlineData("DnsError", "503 NoReadyPod Upstream Never")]
    [InlineData("BackendRemoved", "503 NoReadyPod Client Never")]
    [InlineData("RequestLoop", "508 LoopDetected Client Never")]
    [InlineData("ReadTimeout", "504 TimedOut Upstream IfIdempotent")]
    [InlineData("ConnectionReset", "502 PodFailed Upstream IfIdempotent")]
    [InlineData("EndpointSilent", "502 PodFailed Upstream IfIdempotent")]
    [InlineData("InvalidResponse", "502 PodFailed Upstream IfConfigured")]
    [InlineData("OutOfSockets", "502 PodFailed Proxy Never")]
    public void Cause_determines_the_reply_the_side_and_the_retries(string cause, string expected)
    {
        var failure = new Failure(cause, "");

        Assert.Equal(expected, $"{failure.Status} {failure.Reason} {failure.Side} {failure.Retry}");
    }

    private static IEnumerable<T> GetConstants<T>(Type type) =>
        type.GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => field.GetValue(null)).Cast<T>();
}
