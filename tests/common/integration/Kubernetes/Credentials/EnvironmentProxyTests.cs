using Clarion.Kubernetes.Credentials;

namespace Clarion.Tests.Integration.Kubernetes.Credentials;

public sealed class EnvironmentProxyTests
{
    private static readonly Uri Proxy = new("http://proxy.corp:3128");

    [Theory]
    [InlineData("https://api.corp:6443", "http://proxy.corp:3128")]
    [InlineData("https://api.corp:6443", "proxy.corp:3128")]
    [InlineData("https://203.0.113.1:6443", "proxy.corp:3128")]
    public void Proxy_is_read_from_HTTPS_PROXY(string server, string proxy) =>
        Assert.Equal(Proxy, EnvironmentProxy.GetProxy(new Uri(server), CreateEnvironment(proxy, "10.0.0.0/8")));

    [Fact]
    public void Lowercase_variable_is_accepted_and_applies_only_to_its_scheme()
    {
        var environment = CreateEnvironment(("https_proxy", "proxy.corp:3128"));
        Assert.Equal(Proxy, EnvironmentProxy.GetProxy(new Uri("https://api.corp"), environment));
        Assert.Null(EnvironmentProxy.GetProxy(new Uri("http://api.corp"), environment));
    }

    [Theory]
    [InlineData("https://10.1.2.3:6443", "10.0.0.0/8")]
    [InlineData("https://10.1.2.3:6443", "192.0.2.1, 10.1.2.3")]
    [InlineData("https://[fd00::1]:6443", "fd00::/8")]
    [InlineData("https://api.corp:6443", "corp")]
    [InlineData("https://api.corp:6443", ".corp")]
    [InlineData("https://api.corp:6443", "*.corp")]
    [InlineData("https://API.corp:6443", "api.corp:6443")]
    [InlineData("https://api.corp:6443", "*")]
    [InlineData("https://127.0.0.1:6443", "")]
    [InlineData("https://localhost:6443", "")]
    public void Proxy_is_bypassed_when_the_server_is_loopback_or_matches_NO_PROXY(string server, string noProxy) =>
        Assert.Null(EnvironmentProxy.GetProxy(new Uri(server), CreateEnvironment("proxy.corp:3128", noProxy)));

    [Theory]
    [InlineData("https://api.corp:6443", "xcorp,api.corp:443,10.0.0.0/8")]
    [InlineData("https://corp:6443", ".corp")]
    [InlineData("https://11.1.2.3:6443", "10.0.0.0/8")]
    public void Proxy_is_used_when_the_server_only_resembles_a_NO_PROXY_entry(string server, string noProxy) =>
        Assert.Equal(
            Proxy, EnvironmentProxy.GetProxy(new Uri(server), CreateEnvironment("proxy.corp:3128", noProxy)));

    private static Func<string, string?> CreateEnvironment(string proxy, string noProxy) =>
        CreateEnvironment(("HTTPS_PROXY", proxy), ("NO_PROXY", noProxy));

    private static Func<string, string?> CreateEnvironment(params (string Name, string Value)[] variables) =>
        name => variables.FirstOrDefault(variable => variable.Name == name).Value;
}
