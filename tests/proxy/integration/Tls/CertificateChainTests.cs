using System.Text.RegularExpressions;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Proxy.Tls;

[NeedsTools]
public sealed class CertificateChainTests : TlsProxyTest
{
    /// <summary>An operator who adds a missing intermediate certificate keeps the first certificate.</summary>
    [Fact]
    public async Task Changed_chain_of_the_same_certificate_is_sent_at_once()
    {
        var issued = Authority.IssueWithIntermediates("own", 2);
        var chain = TestCertificateAuthority.LoadChain(issued).Select(item => item.ExportCertificatePem()).ToList();
        var client = new Command(
            TestTools.GetProgram("openssl"), "s_client", "-showcerts", "-connect", $"127.0.0.1:{Port}")
        {
            Input = "",
        };

        foreach (var length in (int[])[1, 3, 2])
        {
            Certificates["own"] = issued with { Chain = string.Join('\n', chain.Take(length)) };
            await ServeTlsAsync(null, CreateListener(""));

            Assert.Equal(length, Regex.Count(await client.RunOrThrowAsync(Cancellation), "BEGIN CERTIFICATE"));
        }
    }
}
