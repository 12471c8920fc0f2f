using Clarion.Api;
using Clarion.Kubernetes.Client;
using Clarion.Testing.Kubernetes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Kubernetes.Client;

/// <summary>
/// Runs against a real kube-apiserver that serves two reads at a time and responds to all others with 429.
/// </summary>
[NeedsApiServer]
public sealed class TooManyRequestsTests
{
    /// <summary>
    /// Grants Bob admin permissions. The test cannot use the regular admin, because members of system:masters are never
    /// throttled.
    /// </summary>
    private const string BobAdminBinding =
        """
        {"metadata":{"name":"bob"},
         "roleRef":{"apiGroup":"rbac.authorization.k8s.io","kind":"ClusterRole","name":"cluster-admin"},
         "subjects":[{"apiGroup":"rbac.authorization.k8s.io","kind":"User","name":"bob"}]}
        """;

    [Fact]
    public async Task Throttled_reads_are_retried_until_all_succeed()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var server = await LocalApiServer.StartAsync(
            "--enable-priority-and-fairness=false", "--max-requests-inflight=2");
        await server.SendAsync(
            HttpMethod.Post, "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", BobAdminBinding,
            cancellationToken);
        var configuration = server.CreateConfiguration(token: LocalApiServer.BobToken);

        // The requests of a new client wait for its connection, so they reach the server together.
        await using var client = KubernetesClient.Connect(
            configuration, TimeProvider.System, NullLoggerFactory.Instance);
        var start = TimeProvider.System.GetTimestamp();
        var lists = await Task.WhenAll(
            Enumerable.Range(0, 30).Select(_ => client.ListAsync(Kinds.Namespace, ListQuery.All, cancellationToken)));
        Assert.All(lists, list => Assert.Null(list.Error));
        Assert.True(TimeProvider.System.GetElapsedTime(start) > TimeSpan.FromSeconds(1), "No request was throttled.");
    }
}
