using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests that a PEM file is served completely or rejected with its cause. OpenSSL is the client.</summary>
public sealed class PemFileTests : AnnotationTest
{
    private const string Begin = "-----BEGIN CERTIFICATE-----";
    private const string End = "-----END CERTIFICATE-----";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory();

    public override ValueTask DisposeAsync()
    {
        folder.Delete(recursive: true);
        return base.DisposeAsync();
    }

    [Theory]
    [NeedsTools]
    [InlineData("byte order marks")]
    [InlineData("CRLF")]
    [InlineData("no line break between blocks")]
    [InlineData("text and comments")]
    [InlineData("name that resembles a boundary")]
    [InlineData("DH parameters")]
    [InlineData("one file for both")]
    [InlineData("wrong key label")]
    public async Task Chain_is_served_completely(string form)
    {
        var site = Authority.IssueWithIntermediates("shop.example", 2);
        var (chain, key) = site;
        var disabled = Regex.Replace(Authority.CertificatePem, "(?m)^", "# ");
        PutCertificate(form switch
        {
            "byte order marks" => new(Replace(chain, Begin, $"\uFEFF{Begin}"), $"\uFEFF{key}"),
            "CRLF" => new(chain.ReplaceLineEndings("\r\n"), key.ReplaceLineEndings(" \r\n")),
            "no line break between blocks" => new(Replace(chain, $"{End}\n", End), key),
            "text and comments" => new($"Bag Attributes\n  name: B\u00fcro\n{chain}\n{disabled}", $"Key\n{key}"),
            "name that resembles a boundary" => new($"CN=BACKEND CERTIFICATE CA\n{chain}", $"FRONTEND KEY\n{key}"),
            "DH parameters" => new($"{chain}\n{PemEncoding.WriteString("X9.42 DH PARAMETERS", [0x30, 0])}", key),
            "one file for both" => new($"{key}\n{chain}", $"{chain}\n{key}"),
            _ => new TlsCertificate(chain, Replace(key, "PRIVATE KEY", "RSA PRIVATE KEY")),
        });

        Assert.Empty(Cluster.GetProblems("a/site"));
        Assert.Equal(FindBlocks(chain), FindBlocks((await ConnectAsync("-showcerts")).Output));
    }

    [Theory]
    [InlineData("reversed", "key matches certificate 3 in tls.crt, which must be the first")]
    [InlineData("other key", "tls.key does not match the certificate")]
    [InlineData("swapped", "tls.crt has no certificate, only PRIVATE KEY")]
    [InlineData("public key", "tls.key has no private key, only PUBLIC KEY")]
    [InlineData("empty key", "tls.key is empty")]
    [InlineData("double base64 chain", "tls.crt is base64-encoded twice")]
    [InlineData("double base64 key", "tls.key is base64-encoded twice")]
    [InlineData("escaped line breaks", "tls.crt has a damaged PEM block in line 1")]
    [InlineData("binary", "tls.crt is binary or UTF-16")]
    [InlineData("damaged key", "tls.key has a damaged PEM block in line 1")]
    [InlineData("truncated key", "tls.key has a damaged private key")]
    [InlineData("too many", "tls.crt has more than 10 certificates")]
    public async Task Unusable_pair_is_rejected_with_its_cause(string mistake, string cause)
    {
        var (chain, key) = Authority.IssueWithIntermediates("shop.example", 2);
        PutCertificate(mistake switch
        {
            "reversed" => new(string.Join('\n', FindBlocks(chain).Reverse()), key),
            "other key" => new(chain, Authority.Issue("shop.example").Key),
            "swapped" => new(key, chain),
            "public key" => new(chain, Replace(key, "PRIVATE", "PUBLIC")),
            "empty key" => new(chain, "\n"),
            "double base64 chain" => new(Convert.ToBase64String(Encoding.ASCII.GetBytes(chain)), key),
            "double base64 key" => new(chain, Convert.ToBase64String(Encoding.ASCII.GetBytes(key)) + "\n"),
            "escaped line breaks" => new(Replace(chain, "\n", "\\n"), key),
            "binary" => new(Encoding.Latin1.GetString(Encoding.Unicode.GetBytes(chain)), key),
            "damaged key" => new(chain, key.Insert(40, "!")),
            "truncated key" => new(chain, key.Remove(60, 4)),
            _ => new TlsCertificate(string.Join('\n', Enumerable.Repeat(chain, 4)), key),
        });

        AssertProblem("a/site", cause);
        Assert.DoesNotContain(key[30..60], string.Concat(Cluster.GetProblems("a/site")), StringComparison.Ordinal);
        await AssertOutcomesAsync("https://shop.example/ -> no TLS");
    }

    [Theory]
    [InlineData("character", "a damaged PEM block in line")]
    [InlineData("no begin", "a damaged PEM block in line")]
    [InlineData("no end", "a damaged PEM block in line")]
    [InlineData("no boundaries", "a damaged PEM block in line")]
    [InlineData("dashes", "a damaged PEM block in line")]
    [InlineData("commented begin", "a damaged PEM block in line")]
    [InlineData("missing line", "a damaged certificate in line")]
    [InlineData("other format", "a block of type PKCS7 in line")]
    public void Damaged_block_does_not_vanish_from_a_chain_or_a_CA_bundle(string damage, string cause)
    {
        var site = Authority.Issue("shop.example");
        var block = Authority.CertificatePem;
        var text = $"{site.Chain}\n" + damage switch
        {
            "character" => block.Insert(40, "?"),
            "no begin" => Replace(block, Begin, ""),
            "no end" => Replace(block, End, ""),
            "no boundaries" => Replace(Replace(block, Begin, ""), End, ""),
            "dashes" => Replace(block, "-----", "\u2014\u2013"),
            "commented begin" => $"#{block}",
            "missing line" => block.Remove(Begin.Length + 66, 65),
            _ => Replace(block, "CERTIFICATE", "PKCS7"),
        };
        Cluster.PutSecret("a/cert", site with { Chain = text });
        Cluster.PutNamedSecret("a/ca", ("ca.crt", text));
        Cluster.PutNamedSecret("a/client", ("tls.crt", text), ("tls.key", site.Key));
        PutTlsSite("auth-tls-secret=a/ca", "backend-protocol=HTTPS", "proxy-ssl-secret=a/client");
        Cluster.Put(
            Cluster.Informers.CaConfigMaps,
            $"metadata: {{namespace: a, name: ca}}\ndata: {{ca.crt: \"{Replace(text, "\n", "\\n")}\"}}");
        Cluster.Put(
            Cluster.Informers.Classes, "metadata: {name: clarion}\nspec: {controllerName: clarion-lb.dev/gateway}");
        Cluster.Put(
            Cluster.Informers.Gateways,
            "metadata: {namespace: a, name: front}\nspec: {gatewayClassName: clarion, "
                + "tls: {frontend: {default: {validation: {caCertificateRefs: [{kind: ConfigMap, name: ca}]}}}}, "
                + "listeners: [{name: https, port: 8443, protocol: HTTPS, tls: {certificateRefs: [{name: cert}]}}]}");

        AssertProblem("a/site", $"Secret a/cert, tls.crt has {cause}");
        AssertProblem("a/site", $"Secret a/ca, ca.crt has {cause}");
        AssertProblem("a/site", $"Secret a/client, tls.crt has {cause}");
        var listener = Cluster.Translate().Gateways[new ObjectKey("a", "front")].Listeners![0];
        Assert.Contains(
            $"ConfigMap a/ca, ca.crt has {cause}", string.Concat(listener.Conditions.Select(entry => entry.Message)),
            StringComparison.Ordinal);
    }

    [Fact]
    public void CA_bundle_with_byte_order_marks_keeps_all_certificates()
    {
        using var other = new TestCertificateAuthority("other");
        Cluster.PutNamedSecret("a/ca", ("ca.crt", $"\uFEFF{Authority.CertificatePem}\n\uFEFF{other.CertificatePem}"));
        PutTlsSite("auth-tls-secret=a/ca");

        var host = Cluster.Translate().Snapshot.Ports.SelectMany(port => port.AllListeners)
            .First(listener => listener.ClientValidation is not null);

        Assert.Equal($"{Authority.CertificatePem}\n{other.CertificatePem}", host.ClientValidation!.CaCertificates);
    }

    [Theory]
    [NeedsTools]
    [InlineData("ed25519", "pkey", "ed25519")]
    [InlineData("rsa:2048", "pkey -traditional", "rsa")]
    [InlineData("ec -pkeyopt ec_paramgen_curve:P-384", "ec", "ecdsa")]
    public async Task Key_signs_handshakes_in_both_TLS_versions(string algorithm, string conversion, string signature)
    {
        PutCertificate(await CreateAsync(algorithm, conversion));

        foreach (var version in (string[])["-tls1_2", "-tls1_3"])
        {
            var result = await ConnectAsync($"{version} -CAfile site.crt -verify_return_error");
            Assert.True(result.Succeeded, result.Output);
            Assert.Matches($"(?i)Peer signature type: {signature}", result.Output);
        }
    }

    [Theory]
    [NeedsTools]
    [InlineData("rsa:2048", "pkey -aes256 -passout pass:word", "tls.key is encrypted")]
    [InlineData("rsa:2048", "pkey -traditional -aes256 -passout pass:word", "tls.key is encrypted")]
    [InlineData("rsa:1024", "pkey", "certificate 1 in tls.crt has an RSA key of only 1024 bits")]
    [InlineData("ed448", "pkey", "unsupported key type")]
    [InlineData("ec -pkeyopt ec_paramgen_curve:secp256k1", "pkey", "unsupported elliptic curve")]
    [InlineData("ec -pkeyopt ec_paramgen_curve:P-256 -addext keyUsage=keyAgreement", "pkey", "not allow signatures")]
    [InlineData("ed25519", "genpkey -algorithm ed25519", "key mismatch")]
    public async Task Unusable_key_is_rejected_with_its_cause(string algorithm, string conversion, string cause)
    {
        PutCertificate(await CreateAsync(algorithm, conversion));

        AssertProblem("a/site", cause);
        await AssertOutcomesAsync("https://shop.example/ -> no TLS");
    }

    [Fact]
    public void Small_key_of_an_intermediate_is_rejected()
    {
        using var key = RSA.Create(1024);
        var site = Authority.Issue("shop.example");
        PutCertificate(site with { Chain = $"{site.Chain}\n{TestCertificateAuthority.SelfSign("a", "a", key).Chain}" });

        AssertProblem("a/site", "certificate 2 in tls.crt has an RSA key of only 1024 bits");
    }

    /// <summary>The result depends on the version of OpenSSL and on its security level.</summary>
    [Theory]
    [NeedsTools]
    [InlineData("sha1")]
    [InlineData("md5")]
    public async Task Chain_with_a_weak_signature_is_either_served_or_reported(string digest)
    {
        await CreateAsync("rsa:2048", "pkey");
        var cross = await RunAsync($"req -new -key site.key -subj /CN=cross -CA site.crt -CAkey site.key -{digest}");
        var site = Authority.Issue("shop.example");
        PutCertificate(site with { Chain = $"{site.Chain}\n{FindBlocks(cross.Output).Single()}" });

        if ((await ConnectAsync("")).Succeeded)
            Assert.Empty(Cluster.GetProblems("a/site"));
        else
            AssertProblem("a/site", "OpenSSL refuses certificate 2 in tls.crt: ca md too weak");
    }

    [Fact]
    [NeedsTools]
    public async Task Ed25519_certificate_for_a_backend_is_reported()
    {
        var client = await CreateAsync("ed25519", "pkey");
        Cluster.PutNamedSecret("a/client", ("tls.crt", client.Chain), ("tls.key", client.Key));
        PutSite("backend-protocol=HTTPS", "proxy-ssl-secret=a/client");

        AssertProblem("a/site", "tls.key is an Ed25519 key");
    }

    private static string Replace(string text, string old, string replacement) =>
        text.Replace(old, replacement, StringComparison.Ordinal);

    private static IEnumerable<string> FindBlocks(string text) =>
        Regex.Matches(text, $"{Begin}[^-]+{End}").Select(match => match.Value);

    private void PutCertificate(TlsCertificate certificate)
    {
        Cluster.PutSecret("a/cert", certificate);
        PutTlsSite();
    }

    /// <param name="conversion">The OpenSSL command that writes <c>tls.key</c>.</param>
    private async Task<TlsCertificate> CreateAsync(string algorithm, string conversion)
    {
        await RunAsync($"req -x509 -newkey {algorithm} -nodes -subj /CN=shop.example -keyout site.key -out site.crt");
        var input = conversion.StartsWith("genpkey", StringComparison.Ordinal) ? "" : "-in site.key";
        await RunAsync($"{conversion} {input} -out tls.key");
        return new TlsCertificate(
            await File.ReadAllTextAsync(Path.Combine(folder.FullName, "site.crt"), Cancellation),
            await File.ReadAllTextAsync(Path.Combine(folder.FullName, "tls.key"), Cancellation));
    }

    private async Task<CommandResult> ConnectAsync(string options) =>
        await RunAsync($"s_client -connect 127.0.0.1:{await GetHttpsPortAsync()} -servername shop.example {options}");

    private Task<CommandResult> RunAsync(string arguments) =>
        new Command(TestTools.GetProgram("openssl"), arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            WorkingDirectory = folder.FullName,
            Input = "",
        }.RunAsync(Cancellation);
}
