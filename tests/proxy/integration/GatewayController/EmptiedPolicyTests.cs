using Clarion.Testing.Kubernetes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests the CRD's rule against a TrafficPolicy that has lost its only setting to a misspelling.</summary>
[NeedsApiServer]
public sealed class EmptiedPolicyTests
{
    private const string Targets = "targetRefs: [{group: networking.k8s.io, kind: Ingress, name: shop}]";
    private const string SignIn = "{allow: [{group: admins}]}";

    [Fact]
    public async Task Policy_cannot_become_empty_but_a_stored_one_can_be_edited_and_deleted()
    {
        await using var server = await LocalApiServer.StartAsync();
        var installCrds = $"apply -f {SourceTree.Root}/deploy/chart/clarion-crds.yaml";
        const string Rules = "/spec/versions/0/schema/openAPIV3Schema/properties/spec/x-kubernetes-validations";
        await RunAsync(installCrds);
        await RunAsync($"patch crd trafficpolicies.clarion-lb.dev --type json -p '[{{op: remove, path: {Rules}}}]'");
        await ApplyAsync("stored", Targets);
        await RunAsync(installCrds);

        await ApplyAsync("defaults", "targetRefs: []");
        await ApplyAsync("login", $"{Targets}, signIn: {SignIn}");
        foreach (var name in new[] { "new", "login", "defaults" })
        {
            var error = await Assert.ThrowsAnyAsync<Exception>(() => ApplyAsync(name, $"{Targets}, signin: {SignIn}"));
            Assert.Contains("must have a setting", error.Message, StringComparison.Ordinal);
        }

        await ApplyAsync("stored", Targets.Replace("shop", "blog", StringComparison.Ordinal));
        await RunAsync("patch trafficpolicy stored --type merge -p 'metadata: {finalizers: [example.com/a]}'");
        await RunAsync("delete trafficpolicy stored --wait=false");
        await RunAsync("patch trafficpolicy stored --type merge -p 'metadata: {finalizers: []}'");
        Assert.Equal("defaults login", await RunAsync("get trafficpolicies -o 'jsonpath={.items[*].metadata.name}'"));

        // Like Helm 3, this does not request strict field validation.
        Task<string> ApplyAsync(string name, string spec) => RunAsync(
            "apply --validate=false -f -",
            $"apiVersion: clarion-lb.dev/v1alpha1\nkind: TrafficPolicy\nmetadata: {{name: {name}}}\nspec: {{{spec}}}");

        Task<string> RunAsync(string arguments, string? input = null) =>
            server.RunKubectlAsync(arguments, input, TestContext.Current.CancellationToken);
    }
}
