using Clarion.CommandLine;
using Clarion.Output;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests of <c>clarion migrate</c> that need impersonation and RBAC from a real kube-apiserver.</summary>
[NeedsApiServer]
public sealed class MigratePermissionTests(ApiServerFixture api)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Migrate_command_names_the_missing_permission_and_exits_with_4_when_forbidden()
    {
        var server = await api.GetServerAsync();
        using var kubeconfig = TemporaryKubeconfig.Create(server);
        await File.WriteAllTextAsync(
            kubeconfig.Path,
            (await File.ReadAllTextAsync(kubeconfig.Path, Cancellation))
                .Replace("\"token\"", "\"as\": \"nobody\", \"token\"", StringComparison.Ordinal),
            Cancellation);
        var run = await CliRun.RunAsync(["migrate", "--kubeconfig", kubeconfig.Path]);
        Assert.Equal(ExitCode.Inconclusive, run.ExitCode);
        Assert.Contains("Service: Cannot list services", run.Error, StringComparison.Ordinal);
        Assert.Contains("grant verb \"list\" on resource \"services\"", run.Error, StringComparison.Ordinal);
        // Traefik's CRDs are not installed, so the missing permission for them hides nothing.
        Assert.DoesNotContain("middlewares", run.Error, StringComparison.Ordinal);
    }
}
