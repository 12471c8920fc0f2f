using System.Net;
using System.Text;
using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Controller.Webhook;
using Clarion.Output;
using Clarion.Testing.Controllers;
using Clarion.Testing.Network;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Processes;

/// <summary>
/// Tests the admission webhook end to end with kubectl. The unit suite covers the individual validation rules.
/// </summary>
[NeedsApiServer]
public sealed class WebhookTests(ControllerPairFixture fixture) : IClassFixture<ControllerPairFixture>, IAsyncLifetime
{
    private const string Host = "metallb-webhook-service.metallb-system.svc";
    private const string SecretPath = "/api/v1/namespaces/metallb-system/secrets/clarion-webhook";
    private const string PeerSpec = "myASN: 64500, peerASN: 64501, peerAddress: 10.89.0.1";

    private readonly ControllerPair pair = fixture.Pair;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => await WaitForWebhookAsync(pair.WebhookPorts.First());

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Pool_in_use_shrinks_with_a_warning_unless_its_annotation_prevents_that()
    {
        await using var load = new ServiceLoad(pair.Server);
        await load.CreateServicesAsync(1, Cancellation);
        const string Pool = "ipaddresspool/load -n metallb-system";
        const string ShrinkCommand =
            $$$"""kubectl patch {{{Pool}}} --type=merge -p '{"spec": {"addresses": ["10.100.1.0/24"]}}'""";
        const string LostIpMessage =
            "IPAddressPool/load spec.addresses: the change removes the load balancer IP of default/load-1 (10.100.0.0)";
        var fix = "Update the clients and DNS records that use those IPs, or keep the IPs in a pool.";

        await WaitForDryRunStderrAsync(ShrinkCommand, $"Warning: {LostIpMessage}. {fix} (StillInUse)");
        await RunShellAsync($"kubectl annotate {Pool} clarion-lb.dev/prevent-shrinking=true");
        await WaitForDryRunStderrAsync(ShrinkCommand, $"denied the request: {LostIpMessage}. Move those Services");
        await WaitForDryRunStderrAsync($"kubectl delete {Pool}", $"Warning: {LostIpMessage}. {fix} (StillInUse)");
    }

    [Fact]
    public async Task BGPPeers_of_both_versions_are_validated_against_each_other_and_their_BFDProfiles()
    {
        var createPeerCommand = FormatCreateCommand("BGPPeer", "first", $"{PeerSpec}, bfdProfile: quick");
        await WaitForDryRunStderrAsync(
            createPeerCommand, "Warning: BGPPeer/first spec.bfdProfile: BFDProfile \"quick\" is missing or invalid");
        var createV1Beta2PeerCommand = createPeerCommand.Replace("v1beta1", "v1beta2", StringComparison.Ordinal);
        await RunShellAsync($"{createV1Beta2PeerCommand}\n{FormatCreateCommand("BFDProfile", "quick")}");

        await WaitForDryRunStderrAsync(FormatCreateCommand("BGPPeer", "second", PeerSpec),
            "Warning: BGPPeer/second spec: the older BGPPeer");
        var fix = "Remove bfdProfile from the BGPPeer first, or delete the BGPPeer.";
        await WaitForDryRunStderrAsync(
            "kubectl delete -n metallb-system bfdprofile/quick", $"used by BGPPeer \"first\". {fix} (StillInUse)");
        await RunShellAsync("kubectl delete -n metallb-system --wait=false bgppeer/first bfdprofile/quick");
    }

    [Fact]
    public async Task Webhook_validates_advertisements_and_communities()
    {
        foreach (var kind in (string[])["L2Advertisement", "BGPAdvertisement", "Community"])
            await WaitForDryRunStderrAsync($"{FormatCreateCommand(kind, "lost")} -n default",
                $"denied the request: {kind}/lost metadata.namespace");
    }

    [Fact]
    public async Task Expiring_or_erased_certificate_is_replaced_and_served_by_both_controllers()
    {
        var now = TimeProvider.System.GetUtcNow();
        var expiringSecret = new Secret
        {
            Metadata = new Api.Meta.ObjectMeta() { Name = "clarion-webhook" },
            Data = WebhookCertificate.Issue(Host, null, now.AddDays(-300)),
        };
        await pair.Server.SendAsync(
            HttpMethod.Put, SecretPath, JsonSerializer.Serialize(expiringSecret, Kinds.Secret.Json), Cancellation);
        var renewed = await WaitForNewCertificateAsync();
        Assert.Contains(
            WebhookCertificate.Read(expiringSecret, Host)!.ServingCertificate.ExportCertificatePem(),
            Encoding.UTF8.GetString(Convert.FromBase64String(renewed.CaBundle)), StringComparison.Ordinal);

        await RunShellAsync(
            "kubectl delete secret -n metallb-system clarion-webhook\n"
            + "kubectl create secret generic -n metallb-system clarion-webhook");
        Assert.NotEqual(
            renewed.ServingCertificate.Thumbprint, (await WaitForNewCertificateAsync()).ServingCertificate.Thumbprint);
        await WaitForWebhookAsync(pair.WebhookPorts.Last());
    }

    [Fact]
    public async Task Controllers_fill_the_empty_gossip_Secret_and_explain_how_to_restore_a_deleted_one()
    {
        const string WaitForKey =
            "kubectl wait -n metallb-system secret/clarion-gossip --for=jsonpath={.data.secretkey} --timeout=80s";
        const string Fix = "kubectl create secret generic -n metallb-system clarion-gossip";
        await RunShellAsync(WaitForKey);

        await RunShellAsync("kubectl delete secret -n metallb-system clarion-gossip");
        await Eventually.WaitUntilAsync(
            "a controller logs the fix", ControllerPair.WaitTimeout,
            _ => RunShellAsync($"cat '{pair.Server.Folder}'/controller-*.log"),
            log => log.Contains(Fix, StringComparison.Ordinal), Cancellation);

        await RunShellAsync($"{Fix}\n{WaitForKey}");
    }

    [Fact]
    public async Task Webhook_closes_silent_connections_to_make_room_for_the_API_server()
    {
        var port = pair.WebhookPorts.First();
        using var idleConnections = new SilentConnections();
        await idleConnections.OpenAsync(port, 2 * WebhookServer.MaxConnections, Cancellation);

        // Without a connection limit, all connections would be closed together when the handshake timeout expires.
        await Eventually.WaitUntilAsync(
            "the older half of the connections is closed", ControllerPair.WaitTimeout,
            _ => Task.FromResult(idleConnections.ClosedIndexes.Count),
            closedCount => closedCount is >= WebhookServer.MaxConnections and < 2 * WebhookServer.MaxConnections,
            Cancellation);
        await WaitForWebhookAsync(port);
    }

    private static string FormatCreateCommand(string kind, string name, string spec = "") =>
        $"printf 'apiVersion: metallb.io/v1beta1\\nkind: {kind}\\nmetadata: {{name: {name}}}\\nspec: {{{spec}}}' "
        + "| kubectl create --validate=false -f - -n metallb-system";

    /// <summary>Waits until the Secret has a new certificate and both controllers serve it.</summary>
    private Task<WebhookCertificate> WaitForNewCertificateAsync() => Eventually.WaitUntilAsync(
        "both controllers serve a new certificate", ControllerPair.WaitTimeout, async token =>
        {
            var secret = await pair.Server.SendAsync(HttpMethod.Get, SecretPath, null, token);
            var stored = WebhookCertificate.Read(JsonSerializer.Deserialize(secret, Kinds.Secret.Json), Host)!;
            using var http = new HttpClient(new HttpClientHandler
            {
                ServerCertificateCustomValidationCallback = (_, presented, _, _) =>
                    stored.ServingCertificate.Equals(presented),
            });
            foreach (var port in pair.WebhookPorts)
            {
                using var response = await http.GetAsync(new Uri($"https://127.0.0.1:{port}"), token);
                Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
            }

            return stored;
        }, stored => stored.ServingCertificate.NotAfter > TimeProvider.System.GetUtcNow().AddDays(360), Cancellation);

    private async Task WaitForWebhookAsync(int port)
    {
        await pair.RequireWebhookAsync(port, Cancellation);
        await WaitForDryRunStderrAsync(
            FormatCreateCommand("IPAddressPool", "inner", "addresses: [10.100.1.0/24]"),
            ". (OverlappingAddresses)");
    }

    private Task<string> RunShellAsync(string script) => pair.CreateShellCommand(script).RunOrThrowAsync(Cancellation);

    /// <summary>
    /// Repeats a command as a dry run until its standard error contains the text. Retrying gives the controller's
    /// caches time to catch up.
    /// </summary>
    private Task<string> WaitForDryRunStderrAsync(string commandLine, string expectedText) => Eventually.WaitUntilAsync(
        $"{commandLine}\nprints: {expectedText}", ControllerPair.WaitTimeout,
        async token => (await pair.CreateShellCommand($"{commandLine} --dry-run=server").RunAsync(token)).Error,
        error => error.Contains(expectedText, StringComparison.Ordinal), Cancellation);
}
