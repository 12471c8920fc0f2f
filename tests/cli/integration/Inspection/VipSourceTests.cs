using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Controller;
using Clarion.Controller.Allocation;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Primitives;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Inspection;

public sealed class VipSourceTests
{
    [Fact]
    public async Task Source_waits_for_the_first_list_and_retains_the_address_of_a_deleted_pod()
    {
        // The informer is never started, so the client does not connect.
        var offline = new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") };
        await using var client = KubernetesClient.Connect(offline, TimeProvider.System, NullLoggerFactory.Instance);
        var pods = new ControllerInformers(client, "a", TimeProvider.System, NullLogger.Instance).VipAgents;
        using var source = new VipSource(pods, [IpAddress.ParseOrThrow("10.0.0.9")], () => { });
        var pod = new Pod
        {
            Metadata = new ObjectMeta { Name = "clarion-vip" },
            Spec = new PodSpec(Containers: [new Container(Args: ["vip", "--address=10.0.0.5"])]),
        };
        string Read(TimeSpan elapsed) => string.Join(' ', source.Read(Instant.Zero + elapsed)!.Value);

        pods.Cache.BeginRelist();
        pods.Cache.Put(pod);
        Assert.Null(source.Read(Instant.Zero));

        pods.Cache.CompleteRelist();
        Assert.Equal("10.0.0.5 10.0.0.9", Read(TimeSpan.Zero));
        Assert.Equal("10.0.0.5 10.0.0.9", Read(VipSource.Retention));

        pods.Cache.Remove(pod.Metadata.Key);
        Assert.Equal("10.0.0.5 10.0.0.9", Read(VipSource.Retention * 1.9));
        Assert.Equal("10.0.0.9", Read(VipSource.Retention * 2));
    }
}
