using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Kubectl;

/// <summary>
/// Tests that everyday kubectl commands work on the embedded API server, because lab users rely on them. The tests
/// check effects and values rather than messages, because kubectl's wording changes between versions.
/// </summary>
public abstract class KubectlTests(ServerFixture fixture) : ConformanceTest(fixture)
{
    private readonly ServerFixture fixture = fixture;
    private KubectlSession kubectl = null!;

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : KubectlTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : KubectlTests(server);

    public override async ValueTask InitializeAsync()
    {
        await base.InitializeAsync();
        kubectl = new KubectlSession(await fixture.GetServerAsync(), Namespace);
    }

    public override ValueTask DisposeAsync()
    {
        kubectl?.Dispose();
        GC.SuppressFinalize(this);
        return base.DisposeAsync();
    }

    [Fact]
    public async Task Apply_creates_and_updates_built_in_and_custom_resources()
    {
        await kubectl.RunAsync("kubectl apply -f web.yaml -f pool.yaml");
        await kubectl.RunAsync("sed 's/port: 80$/port: 81/' web.yaml | kubectl apply -f -");
        await kubectl.RunAsync("sed 's,/25,/26,' pool.yaml | kubectl apply -f -");

        Assert.Equal("81", await kubectl.RunAsync("kubectl get svc web -o jsonpath='{.spec.ports[*].port}'"));
        Assert.Equal(
            "192.0.2.0/26",
            await kubectl.RunAsync("kubectl get ipaddresspool first -o jsonpath='{.spec.addresses[*]}'"));
    }

    [Fact]
    public async Task A_service_can_be_created_labeled_described_and_deleted()
    {
        await kubectl.RunAsync("kubectl create service clusterip web --tcp=80:8080");
        await kubectl.RunAsync("kubectl label service web tier=front");

        Assert.Contains("tier=front", await kubectl.RunAsync("kubectl describe service web"), StringComparison.Ordinal);

        await kubectl.RunAsync("kubectl delete service web");
        Assert.Equal("", await kubectl.RunAsync("kubectl get services -o name"));
    }

    [Theory]
    [InlineData("kubectl get services -w --no-headers")]
    [InlineData("kubectl get service web -w --no-headers")]
    public async Task A_watch_prints_a_line_per_change(string command)
    {
        await CreateServiceAsync("web", """{"type":"ExternalName","externalName":"one.example.org"}""");
        await using var watch = kubectl.Start($"{command} -v=6");
        await WaitForOutputAsync(watch, "one.example.org");

        // For a single object, kubectl skips the first event, which would include a change before the watch starts.
        await Eventually.WaitUntilAsync(
            "kubectl logs its watch request",
            TimeSpan.FromSeconds(20),
            _ => Task.FromResult(watch.Error.Contains("watch=true", StringComparison.Ordinal)),
            TestContext.Current.CancellationToken);
        foreach (var name in (string[])["two.example.org", "three.example.org"])
        {
            var patch = $$$"""{"spec":{"externalName":"{{{name}}}"}}""";
            (await Api.PatchAsync($"{Services}/web", RawApi.MergePatch, patch)).AssertStatus(200);
            await WaitForOutputAsync(watch, name);
        }

        Assert.Equal(3, watch.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    private static Task<bool> WaitForOutputAsync(RunningCommand command, string text) => Eventually.WaitUntilAsync(
        $"kubectl prints {text}",
        TimeSpan.FromSeconds(20),
        _ => Task.FromResult(command.Output.Contains(text, StringComparison.Ordinal)),
        TestContext.Current.CancellationToken);
}
