using Clarion.Output;
using Clarion.Testing.Controllers;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>
/// Runs the commands in the migration guide against the objects that kube-vip and PureLB leave behind.
/// </summary>
[NeedsApiServer]
public sealed class MigrationDocumentTests
{
    private const string SetupScript =
        """
        kubectl create -f tests/cli/integration/Deploy/Examples/other-balancers.yaml
        kubectl replace --subresource=status -f tests/cli/integration/Deploy/Examples/other-balancers.yaml
        """;

    private const string ListServicesCommand =
        "kubectl get service -n shop -o jsonpath='{range .items[*]}{.metadata.name} {.metadata.finalizers}"
        + "{.status.loadBalancer.ingress[*].ip} "
        + "{.status.conditions[?(@.type==\"clarion-lb.dev/AddressAllocated\")].status}{\"\\n\"}{end}'";

    private const string ExpectedServices =
        """
        pending 192.168.1.240 True
        purelb-tcp 192.168.1.247 True
        purelb-udp 192.168.1.247 True
        shared-dual 192.168.1.248 fd00:1::248 True
        shared-ipv4 192.168.1.248 True
        shared-ipv6 fd00:1::248 True
        vip-dual 192.168.1.245 fd00:1::245 True
        vip-http 192.168.1.246 True
        vip-https 192.168.1.246 True
        vip-ipv6 fd00:1::245 True
        """;

    [Fact]
    public async Task Migration_from_kube_vip_and_PureLB_keeps_all_IPs_including_shared_and_dual_stack_IPs()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var controllers = await ControllerPair.InstallAsync(cancellation);
        var path = Path.Combine(SourceTree.Root, "docs/guides/migrate-from-kube-vip.md");
        var document = await File.ReadAllTextAsync(path, cancellation);
        var blocks = document.Split("```sh\n").Skip(1).Select(text => text.Split("```")[0]);

        foreach (var block in blocks.Prepend(SetupScript))
            await controllers.CreateShellCommand(block).RunOrThrowAsync(cancellation);
        await controllers.StartAsync(cancellation);

        await Eventually.WaitUntilAsync(
            ExpectedServices, ControllerPair.WaitTimeout,
            controllers.CreateShellCommand(ListServicesCommand).RunOrThrowAsync,
            output => output == ExpectedServices, cancellation);
    }
}
