using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.CommandLine;
using Clarion.Tests.Integration.Proxy.Support;

namespace Clarion.Tests.Integration.Inspection.Findings;

/// <summary>Tests the findings for incomplete chains and for pending certificates of cert-manager.</summary>
public sealed class CertificateFindingTests
{
    private const string Challenge = "/.well-known/acme-challenge/token";
    private const string Issuer = "cert-manager.io/cluster-issuer: acme";

    /// <param name="setup">The place in which the intermediate certificate is, or another fact about the leaf.</param>
    [Theory]
    [InlineData("in the chain", false)]
    [InlineData("in ca.crt", true)]
    [InlineData("in the chain of another site", true)]
    [InlineData("public CA", true)]
    [InlineData("public CA, in the chain", false)]
    [InlineData("public CA, other intermediate", true)]
    [InlineData("named as intermediate", true)]
    [InlineData("nowhere", false)]
    [InlineData("signed by the root", false)]
    [InlineData("signed by the root, in ca.crt", false)]
    [InlineData("signed by the root, namesake in the chain of another site", false)]
    public async Task Step_Certificate_is_marked_only_if_an_intermediate_is_known_to_be_missing(
        string setup, bool isMarked)
    {
        using var root = Issue("root", null);
        using var intermediate = Issue(Has("named as") ? "Home Intermediate CA" : "issuer", root);
        using var other = Issue(Has("namesake") ? "root" : "other", intermediate);
        var signer = Has("signed by the root") ? root : intermediate;
        using var leaf = Issue("a.example", signer, isPublic: Has("public CA"));
        using var neighbor = Issue("b.example", Has("namesake") ? other : intermediate);
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "own");
        X509Certificate2[] chain = setup.EndsWith("in the chain", StringComparison.Ordinal) ? [intermediate] : [];
        var bundle = Has("in ca.crt") ? signer : null;
        AddSecret(api, "own", leaf, Has("other intermediate") ? [other] : chain, bundle);
        if (Has("another site"))
        {
            AddIngress(api, "neighbor", "b.example", "full");
            AddSecret(api, "full", neighbor, Has("namesake") ? [other, intermediate] : [intermediate], null);
        }

        var run = await RecordedCli.RunAsync(api, "explain a.example");
        var warnings = await RecordedCli.RunAsync(api, "warnings");

        Assert.True((isMarked ? ExitCode.ProblemFound : ExitCode.Success) == run.ExitCode, run.ToString());
        Assert.Matches($"Certificate +{(isMarked ? "down" : "ok")} ", run.Output);
        Assert.Equal(isMarked, run.Output.Contains($"without the intermediate certificate \"{signer.Subject}\""));
        Assert.Equal(!isMarked && chain.Length == 0, run.Output.Contains($"clients that trust \"{signer.Subject}\""));
        Assert.Equal(isMarked, warnings.Output.Contains("Secret/shop/own"));
        Assert.DoesNotContain("Secret/shop/full", warnings.Output, StringComparison.Ordinal);

        bool Has(string fact) => setup.Contains(fact, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--ingress", "down")]
    [InlineData("--ingress, --multi-tenancy, '--domains=a.example=shop,b.example=bank'", "ok")]
    public async Task Chain_in_another_namespace_counts_only_without_multi_tenancy(string arguments, string state)
    {
        using var root = Issue("root", null);
        using var intermediate = Issue("issuer", root);
        using var leaf = Issue("a.example", intermediate);
        using var neighbor = Issue("b.example", intermediate);
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "own");
        AddSecret(api, "own", leaf, [], null);
        AddIngress(api, "neighbor", "b.example", "full");
        AddSecret(api, "full", neighbor, [intermediate], null);
        api.Set("Ingress/neighbor/metadata/namespace", "bank").Set("Secret/full/metadata/namespace", "bank")
            .Set("Pod/gateway-controller-7c/spec/containers", $"[{{name: controller, args: [{arguments}]}}]");

        Assert.Matches($"Certificate +{state} ", (await RecordedCli.RunAsync(api, "explain a.example")).Output);
        Assert.Matches("Certificate +ok +Secret bank/", (await RecordedCli.RunAsync(api, "explain b.example")).Output);
    }

    [Theory]
    [InlineData("check a.example --no-connect")]
    [InlineData("explain a.example")]
    [InlineData("explain ingress/shop/www")]
    [InlineData("warnings")]
    public async Task Missing_Secret_of_an_annotated_Ingress_points_to_cert_manager(string command)
    {
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "pending", Issuer);
        AddIngress(api, "second", "b.example", "pending");

        var run = await RecordedCli.RunAsync(api.RemoveCrds("cert-manager.io"), command);

        Assert.Matches("issued by cert-manager yet.*kubectl describe certificates,challenges -n shop", run.Output);
        Assert.DoesNotMatch("Create a|certificateRefs", run.Output);
        Assert.Equal(ExitCode.ProblemFound, run.ExitCode);
    }

    [Theory]
    [InlineData("pending", "False", "Certificate/shop/site.*It reports: Issuing.*describe certificate site -n shop")]
    [InlineData("pending", "True", "Secret shop/pending not found.*Create a")]
    [InlineData("other", "False", "Secret shop/pending not found.*Create a")]
    public async Task Certificate_is_named_if_it_has_yet_to_fill_the_Secret(string secret, string ready, string pattern)
    {
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "pending");
        api.Add($$"""
            {kind: Certificate, metadata: {name: site, namespace: shop}, spec: {secretName: {{secret}} },
             status: {conditions: [{type: Ready, status: "{{ready}}", message: Issuing certificate}]} }
            """);

        Assert.Matches(pattern, (await RecordedCli.RunAsync(api, "check a.example --no-connect")).Output);
    }

    [Fact]
    public async Task Secret_that_several_Ingresses_lack_gets_no_advice_for_Gateways()
    {
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "missing");
        AddIngress(api, "second", "b.example", "missing");

        var run = await RecordedCli.RunAsync(api, "check a.example --no-connect");

        Assert.Contains("Secret shop/missing not found", run.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch("cert-manager|certificateRefs", run.Output);
    }

    [Fact]
    public async Task Pending_challenge_is_shown_with_its_solver_and_the_redirect_of_the_other_paths()
    {
        await using var api = await StartAsync();
        AddIngress(api, "www", "a.example", "pending", Issuer);
        api.Add($$"""
            kind: Ingress
            metadata: {name: solver, namespace: shop}
            spec: {ingressClassName: clarion, rules: [{{IngressCluster.Rule("a.example", $"Exact {Challenge} web")}}]}
            """);

        var run = await RecordedCli.RunAsync(api, "explain a.example -o json");

        var step = JsonNode.Parse(run.Output)!["path"]!.AsArray().Single(item => (string)item!["step"]! == "Rule")!;
        Assert.Contains($"{Challenge} to shop/web:80", step.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("/ to a redirect", step.ToJsonString(), StringComparison.Ordinal);
        Assert.DoesNotContain($"{Challenge} to a redirect", run.Output, StringComparison.Ordinal);
    }

    private static async Task<RecordedApiServer> StartAsync() =>
        (await RecordedApiServer.StartAsync("ingresses")).Remove("Ingress").Remove("TrafficPolicy");

    private static void AddIngress(
        RecordedApiServer api, string name, string host, string secret, string annotations = "") => api.Add($$"""
        kind: Ingress
        metadata: {name: {{name}}, namespace: shop, annotations: { {{annotations}} } }
        spec:
          ingressClassName: clarion
          tls: [{hosts: [{{host}}], secretName: {{secret}} }]
          rules: [{{IngressCluster.Rule(host, "Prefix / web")}}]
        """);

    private static void AddSecret(
        RecordedApiServer api, string name, X509Certificate2 leaf, X509Certificate2[] chain, X509Certificate2? bundle)
    {
        using var key = leaf.GetECDsaPrivateKey()!;
        var certificates = string.Join('\n', chain.Prepend(leaf).Select(item => item.ExportCertificatePem()));
        api.Add($"""
            kind: Secret
            type: kubernetes.io/tls
            metadata:
              name: {name}
              namespace: shop
            data:
              tls.crt: {Encode(certificates)}
              tls.key: {Encode(key.ExportPkcs8PrivateKeyPem())}
              ca.crt: "{Encode(bundle?.ExportCertificatePem() ?? "")}"
            """);

        static string Encode(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));
    }

    /// <param name="isPublic">Whether to add the extension of Certificate Transparency.</param>
    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isPublic = false)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        if (isPublic)
            request.CertificateExtensions.Add(new X509Extension("1.3.6.1.4.1.11129.2.4.2", [4, 2, 0, 0], false));
        var end = DateTimeOffset.UnixEpoch.AddYears(99);
        if (issuer is null)
            return request.CreateSelfSigned(DateTimeOffset.UnixEpoch, end);
        request.CertificateExtensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromCertificate(
            issuer, includeKeyIdentifier: true, includeIssuerAndSerial: false));
        using var certificate = request.Create(issuer, DateTimeOffset.UnixEpoch, end, [1]);
        return certificate.CopyWithPrivateKey(key);
    }
}
