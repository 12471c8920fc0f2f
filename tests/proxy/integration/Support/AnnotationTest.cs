using System.Security.Cryptography;
using System.Text;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>The base class for the end-to-end tests of ingress-nginx's annotations.</summary>
public abstract class AnnotationTest : IngressProxyTest
{
    protected const string ShopTls = "tls: [{hosts: [shop.example], secretName: cert}]";

#pragma warning disable CA5350 // The format is one of htpasswd's.
    /// <summary>The hash of the password that <see cref="LogIn"/> sends.</summary>
    internal static string PasswordHash { get; } = "{SHA}" + Convert.ToBase64String(SHA1.HashData("secret"u8));
#pragma warning restore CA5350

    public override async ValueTask InitializeAsync()
    {
        await StartServicesAsync("a/web", "a/api", "b/web");
        Cluster.PutSecret("a/cert", Authority.Issue("shop.example"));
        Cluster.PutNamedSecret("a/users", ("auth", $"ann:{PasswordHash}"));
    }

    protected static void LogIn(HttpRequestMessage request) => Header(
        "Authorization", $"Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes("ann:secret"))}")(request);

    protected static Action<HttpRequestMessage> Header(string name, string value) =>
        request => request.Headers.TryAddWithoutValidation(name, value);

    protected static string GetHeader(HttpResponseMessage response, string name) =>
        response.Headers.NonValidated.TryGetValues(name, out var values) ? values.ToString() : "";

    /// <summary>Creates the Ingress a/site, which sends all paths of shop.example to the Service web.</summary>
    protected void PutSite(params string[] annotations) => Put("a/site", "Prefix / web", annotations);

    /// <summary>Creates the Ingress a/site with a TLS section.</summary>
    protected void PutTlsSite(params string[] annotations) => Cluster.PutIngress(
        "a/site", $"{ShopTls}, rules: [{Rule("shop.example", "Prefix / web")}]", Nginx(annotations));

    /// <summary>Creates an Ingress with one path on shop.example.</summary>
    protected void Put(string name, string path, params string[] annotations) =>
        Cluster.PutIngress(name, $"rules: [{Rule("shop.example", path)}]", Nginx(annotations));

    /// <summary>Returns the lines of the response body, which for an echo are the request line and headers.</summary>
    protected async Task<string[]> GetLinesAsync(string url, Action<HttpRequestMessage>? configure = null)
    {
        using var response = await SendAsync(url, configure);
        return (await response.Content.ReadAsStringAsync(Cancellation)).Split('\n');
    }

    protected void AssertProblem(string ingress, string text) =>
        Assert.Contains(text, string.Join('\n', Cluster.GetProblems(ingress)), StringComparison.Ordinal);
}

/// <summary>Names the annotations whose effect a test checks, separated by spaces.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class CoversAttribute(string names) : Attribute
{
    public string Names => names;
}
