using System.Net;
using System.Net.WebSockets;
using System.Text.Json.Nodes;
using Clarion.Testing.Sources;
using Clarion.Translation.Ingresses.Classes;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Serves the YAML of docs/guides/recipes.md next to the Ingress that the page assumes.</summary>
public sealed class RecipeTests : IngressProxyTest
{
    private const string Url = "http://shop.example.com/";

    private static readonly string Page = File.ReadAllText(Path.Combine(SourceTree.Root, "docs/guides/recipes.md"));

    public override async ValueTask InitializeAsync()
    {
        await StartServicesAsync("shop/shop", "shop/shop-next");
        PutShop();
    }

    [Fact]
    public void Internal_class_has_its_own_IP_and_source_ranges()
    {
        Apply("A second IP for internal sites");

        var result = Cluster.Translate().Ingresses.Classes["internal"];
        var service = result.Service.BuildService();
        Assert.Empty(result.Problems);
        Assert.Equal("192.168.1.241", service.Spec!.LoadBalancerIP);
        Assert.Equal(["192.168.1.0/24", "::/128"], service.Spec.LoadBalancerSourceRanges);
    }

    [Theory]
    [InlineData("10.0.0.0/8, fd00::/8\"}", "10.0.0.0/8 fd00::/8", 0)]
    [InlineData("fd00::/8, lan\"}", "fd00::/8 0.0.0.0/32", 1)]
    [InlineData("lan\"}", "0.0.0.0/32 ::/128", 1)]
    [InlineData(",\"}", "0.0.0.0/32 ::/128", 1)]
    [InlineData("10.0.0.0/8}", "0.0.0.0/32 ::/128", 2)]
    [InlineData("\"}", "", 0)]
    public void Mistake_in_the_source_ranges_admits_no_further_client(string value, string expected, int problems)
    {
        Apply("A second IP for internal sites", text => text.Replace("192.168.1.0/24\"}", value));

        var result = Cluster.Translate().Ingresses.Classes["internal"];

        Assert.Equal(expected, string.Join(' ', result.Service.BuildService().Spec!.LoadBalancerSourceRanges ?? []));
        Assert.Equal(problems, result.Problems.Count);
    }

    [Fact]
    public async Task NAS_gets_the_requests()
    {
        await using var nas = await TestBackend.StartAsync(_ => Task.CompletedTask);
        var port = $"{IPEndPoint.Parse(nas.Endpoint).Port}";
        Apply("A NAS outside the cluster", text => text.Replace("192.168.1.20", "127.0.0.1").Replace("5000", port));

        await AssertOutcomesAsync("http://nas.example.com/ -> 200");
    }

    [Fact]
    public void Ports_are_valid()
    {
        var entries = Read("SSH and mail on the web IP").Single()["ingress"]!["ports"]!.AsArray();

        Assert.Equal(
            entries.Select(entry => $"{entry}"), entries.Select(entry => $"{ClassPort.Parse($"{entry}").Port}"));
    }

    [Fact]
    public async Task Large_upload_passes_the_limit_of_a_migrated_class()
    {
        Cluster.PutClassWithPolicy();
        Cluster.PutPolicy("edge/defaults", null, "limits: {bodySize: 1Mi}, ingressOverrides: {bodySize: true}");
        await StartServiceAsync("shop/shop", handler: context => context.Request.Body.CopyToAsync(Stream.Null));
        PutShop(Read("Large uploads and long requests").Single());

        Assert.Equal("shop/shop", await GetOutcomeAsync(Url, request =>
        {
            request.Method = HttpMethod.Post;
            request.Content = new ByteArrayContent(new byte[3_000_000]);
        }));
        Assert.Empty(Cluster.GetProblems("shop/shop"));
    }

    [Fact]
    public async Task WebSocket_needs_no_setting_and_gRPC_reaches_an_HTTP2_backend()
    {
        using (var client = await CreateClientAsync())
        {
            using var socket = new ClientWebSocket();
            await socket.ConnectAsync(new Uri("ws://shop.example.com/"), client, Cancellation);
            Assert.Equal(WebSocketState.Open, socket.State);
        }

        await StartServiceAsync("shop/shop", configure: endpoint => endpoint.Protocols = HttpProtocols.Http2);
        PutShop(Read("WebSockets and gRPC").Single());
        await AssertOutcomesAsync($"{Url} -> shop/shop");
    }

    [Theory]
    [InlineData("always", "shop/shop-next")]
    [InlineData("never", "shop/shop")]
    public async Task Header_selects_the_canary(string value, string expected)
    {
        Apply("A canary");

        Assert.Equal(expected, await GetOutcomeAsync(Url, request => request.Headers.Add("X-Canary", value)));
        Assert.Empty(Cluster.GetProblems("shop/shop-next"));
    }

    [Fact]
    public async Task Maintenance_page_replaces_the_site()
    {
        Apply("A maintenance page");

        using var response = await SendAsync($"{Url}cart");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal("text/html", response.Content.Headers.ContentType?.MediaType);
    }

    [Fact]
    public async Task Old_domain_keeps_the_path_and_the_query()
    {
        Apply("An old domain");

        await AssertOutcomesAsync("http://old.example.com/cart?a=1 -> 301 https://shop.example.com/cart?a=1");
    }

    private static IEnumerable<JsonNode> Read(string heading, Func<string, string>? change = null)
    {
        var block = Page.Split($"\n## {heading}\n")[1].Split("```")[1].Split('\n', 2)[1];
        return (change?.Invoke(block) ?? block).Split("---\n").Select(ExampleCluster.Parse);
    }

    private void PutShop(JsonNode? additions = null) => Cluster.PutIngress(
        "shop/shop", $"rules: [{IngressCluster.Rule("shop.example.com", "Prefix / shop")}]",
        additions?["metadata"]!["annotations"]!.ToJsonString()[1..^1] ?? "");

    private void Apply(string heading, Func<string, string>? change = null)
    {
        var informers = Cluster.Informers;
        foreach (var document in Read(heading, change))
        {
            Action<string> put = (string?)document["kind"] switch
            {
                "IngressClass" => yaml => Cluster.Put(informers.Ingress.Classes, yaml),
                "Ingress" => yaml => Cluster.Put(informers.Ingress.Ingresses, yaml),
                "Service" => yaml => Cluster.Put(informers.Services, yaml),
                "EndpointSlice" => yaml => Cluster.Put(informers.EndpointSlices, yaml),
                _ => yaml => Cluster.Put(informers.TrafficPolicies, yaml),
            };
            put(document.ToJsonString());
        }
    }
}
