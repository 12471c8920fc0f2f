using System.Net;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests how many endpoints a request tries under the annotations for <c>proxy_next_upstream</c>.</summary>
public sealed class NginxFailoverTests : AnnotationTest
{
    private const int EndpointCount = 5;

    [Theory]
    [Covers("proxy-next-upstream proxy-next-upstream-tries")]
    [InlineData("proxy-body-size=0", 3, "")]
    [InlineData("proxy-next-upstream=off", 1, "")]
    [InlineData("proxy-next-upstream=timeout", 1, "")]
    [InlineData("proxy-next-upstream=error  timeout", 3, "")]
    [InlineData("proxy-next-upstream=error http_502", 3, "does not apply http_502")]
    [InlineData("proxy-next-upstream=eror", 3, "Use off, or error and timeout")]
    [InlineData("proxy-next-upstream=eror timeout", 1, "Use off, or error and timeout")]
    [InlineData("proxy-next-upstream=http_503", 3, "does not apply http_503")]
    [InlineData("proxy-next-upstream-tries=2", 2, "")]
    [InlineData("proxy-next-upstream-tries=0", EndpointCount, "")]
    [InlineData("proxy-next-upstream-tries=-1", 3, "Use a whole number")]
    [InlineData("configuration-snippet=proxy_next_upstream off;", 1, "")]
    public async Task Annotation_limits_the_endpoints(string annotation, int expected, string problem)
    {
        var count = 0;
        var endpoints = Enumerable.Range(0, EndpointCount).Select(_ => new ScriptedEndpoint(false, null, pod =>
        {
            Interlocked.Increment(ref count);
            return pod.CloseAsync();
        })).ToList();
        Cluster.PutService("a/web", [.. endpoints.Select(endpoint => IPEndPoint.Parse(endpoint.Address).Port)]);
        PutSite(annotation);

        using var response = await SendAsync("http://shop.example/");
        endpoints.ForEach(endpoint => endpoint.Dispose());

        Assert.Equal(HttpStatusCode.BadGateway, response.StatusCode);
        Assert.Equal(expected, count);
        Assert.Equal(problem.Length > 0, Cluster.GetProblems("a/site").Count > 0);
        AssertProblem("a/site", problem);
    }
}
