using Clarion.Api;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Speaker.Bgp;

/// <summary>
/// Tests a BGPPeer that references a Secret. The session waits until the Secret contains a valid password.
/// </summary>
public abstract class PeerPasswordTests(ServerFixture api)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture api) : PeerPasswordTests(api);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture api) : PeerPasswordTests(api);

    private const string InvalidSecret = "BGPPeer/tor spec.passwordSecret: no valid password in Secret \"key\". "
        + "Create a kubernetes.io/basic-auth Secret with a \"password\" key of 1 to 80 bytes.";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Speaker_reports_an_invalid_Secret_before_and_after_it_had_a_password()
    {
        await using var cluster = await Cluster.StartAsync(await api.GetServerAsync(), Cancellation, "a");
        await cluster.SendAsync(
            HttpMethod.Post, $"/apis/metallb.io/v1beta2/namespaces/{cluster.Namespace}/bgppeers", """
            {"apiVersion": "metallb.io/v1beta2", "kind": "BGPPeer", "metadata": {"name": "tor"},
             "spec": {"myASN": 64500, "peerASN": 64501, "peerAddress": "127.0.0.1", "peerPort": 1,
                      "passwordSecret": {"name": "key"}}}
            """);
        var secretsPath = $"/api/v1/namespaces/{cluster.Namespace}/secrets";
        await cluster.SendAsync(
            HttpMethod.Post, secretsPath, """{"metadata": {"name": "key"}, "stringData": {"password": "x"}}""");
        cluster.StartSpeaker("a");
        await WaitForErrorSummaryAsync(cluster, InvalidSecret);

        await cluster.SendAsync(HttpMethod.Delete, $"{secretsPath}/key", null);
        await cluster.SendAsync(HttpMethod.Post, secretsPath, """
            {"metadata": {"name": "key"}, "type": "kubernetes.io/basic-auth", "stringData": {"password": "x"}}
            """);
        await WaitForErrorSummaryAsync(cluster, "");

        // The session keeps its last password, so the edit is not in effect.
        await cluster.SendAsync(HttpMethod.Put, $"{secretsPath}/key", """
            {"metadata": {"name": "key"}, "type": "kubernetes.io/basic-auth", "stringData": {"password": ""}}
            """);
        await WaitForErrorSummaryAsync(cluster, InvalidSecret);
    }

    private static Task<string?> WaitForErrorSummaryAsync(Cluster cluster, string summary) => Eventually.WaitUntilAsync(
        $"the ConfigurationState has the error summary '{summary}'", TimeSpan.FromSeconds(60),
        async token => (await cluster.Client.GetAsync(
            Kinds.ConfigurationState, new Api.Meta.ObjectKey(cluster.Namespace, $"speaker-{cluster.GetNodeName("a")}"),
            token))
            .TryGet(out var state, out _) ? state.Status?.ErrorSummary : null,
        actual => actual == summary, Cancellation);
}
