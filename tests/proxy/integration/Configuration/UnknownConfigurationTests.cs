using System.Buffers.Binary;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Distribution;
using Clarion.Distribution.Client;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Network;

namespace Clarion.Tests.Integration.Proxy.Configuration;

/// <summary>Tests a proxy that receives a snapshot from a newer controller, or finds a damaged snapshot file.</summary>
public sealed class UnknownConfigurationTests : ProxyTest
{
    private const string Unknown = "fromTheFuture";

    /// <summary>A rule with every kind of setting. It allows the test's request until a test changes it.</summary>
    private const string Rule =
        """
        {"route": "a/admin", "hostnames": ["a.example"], "policies": ["a/login"],
         "matches": [{"path": {"type": "PathPrefix", "value": "/admin"}, "method": "GET",
           "headers": [{"name": "Host", "value": "a.example", "type": "Exact"}],
           "queryParams": [{"name": "q", "value": ".", "type": "RegularExpression"}]}],
         "filters": [{"type": "CORS", "cors": {"allowOrigins": ["*"]}},
           {"type": "URLRewrite", "urlRewrite": {"path": {"type": "ReplaceFullPath", "replaceFullPath": "/"}}}],
         "retry": {"codes": [502], "attempts": 1, "backoff": "00:00:00"},
         "mirrors": [{"name": "public", "numerator": 0, "denominator": 1}],
         "authServers": [{"name": "public", "subrequest": {"target": "/"}, "settings":
           {"protocol": "HTTP", "backendRef": {"name": "auth"}, "http": {}, "forwardBody": {"maxSize": 1}}}],
         "backends": [{"name": "admin", "weight": 1, "filters":
           [{"type": "RequestHeaderModifier", "requestHeaderModifier": {"set": [{"name": "A", "value": "b"}]}}]}]}
        """;

    private const string Policy =
        """
        {"sourceRanges": {"deny": ["10.0.0.0/8"]}, "connectionLimit": {"max": 1000, "key": {}},
         "rateLimits": [{"requests": 100000, "period": "00:00:01", "burst": 100000, "key": {}}],
         "regexRewrite": {"pattern": "x", "replacement": "/"}, "regexRedirect": {"pattern": "x", "location": "/"},
         "errorPages": [{"statusCodes": [418], "content": {"body": "Tea"}}], "compression": {},
         "responseHeaders": {"add": [{"name": "A", "value": "b"}]}, "upstream": {"hashBy": [{"source": 0}]}}
        """;

    private const string Target = "/admin?q=1";

    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("clarion-snapshot-");
    private readonly int otherPort = FreePorts.Take(1)[0];

    private string SnapshotFile => Path.Combine(folder.FullName, "snapshot");

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Theory]
    [Slow]
    [InlineData(PartKind.Route, PortProtocol.Http)]
    [InlineData(PartKind.Route, PortProtocol.Tcp)]
    [InlineData(PartKind.Host, PortProtocol.Http)]
    public async Task Unknown_input_at_any_position_is_reported_and_rejects_the_affected_requests(
        PartKind kind, PortProtocol protocol)
    {
        var parts = CreateParts(kind, protocol);
        Assert.Empty(await RestartAsync(parts));
        Assert.True(await IsServedAsync(Port, Target));
        var failures = new List<string>();
        for (var position = 0; position < Descend(parts).Count(); position++)
        {
            var changed = parts.DeepClone();
            var node = Descend(changed).ElementAt(position);
            var path = node.GetPath();
            if (node is JsonObject members)
                members[Unknown] = true;
            else if (path.Split('.')[^1] is "type" or "protocol" or "proxyProtocol" or "source" or "kind")
                node.Parent![node.GetPropertyName()] = node.GetValueKind() == JsonValueKind.Number ? 99 : Unknown;
            else
                continue;

            var errors = await RestartAsync(changed);

            if (await IsServedAsync(Port, Target))
                failures.Add($"{path} is ignored");
            if (!await IsServedAsync(otherPort, "/") || errors.Contains("b/front", StringComparison.Ordinal))
                failures.Add($"{path} affects another Gateway");
            if (!errors.Contains("a/front", StringComparison.Ordinal)
                || !errors.Contains(node is JsonObject ? Unknown : "unknown", StringComparison.Ordinal))
                failures.Add($"{path} is reported as: {errors}");
            var isInRuleOrPolicy = path.Contains(".rules[", StringComparison.Ordinal)
                || path.Contains(".policy", StringComparison.Ordinal);
            if (isInRuleOrPolicy && protocol == PortProtocol.Http
                && !path.Contains("matches[0].path", StringComparison.Ordinal) && !await IsServedAsync(Port, "/"))
                failures.Add($"{path} affects another rule");
        }

        Assert.True(failures.Count == 0, string.Join('\n', failures));
    }

    [Theory]
    [InlineData("""{"path": {"type": "PathPrefix", "value": "/admin"}, "cookies": []}""", "PathPrefix")]
    [InlineData("""{"path": {"type": "Exact", "value": "/admin"}, "cookies": []}""", "Exact")]
    [InlineData("""{"path": {"type": "Exact", "value": "/admin", "ignoresCase": true}}""", "Exact")]
    [InlineData("""{"path": {"type": "Glob", "value": "/a*"}}""", "RegularExpression")]
    [InlineData("""{"path": {"type": "RegularExpression", "value": "/(?=a).*"}}""", "PathPrefix")]
    public async Task Unknown_match_does_not_lose_to_a_public_rule_for_the_same_path(string match, string publicType)
    {
        var parts = CreateParts();
        var rules = parts[1]!["route"]!["rules"]!.AsArray();
        rules[0]!["matches"]![0] = JsonNode.Parse(match);
        rules.Insert(0, CreatePublicRule());
        rules[0]!["matches"]![0] =
            JsonNode.Parse($$"""{"path": {"type": "{{publicType}}", "value": "/admin"}, "method": "GET"}""");

        await RestartAsync(parts);

        Assert.False(await IsServedAsync(Port, Target));
    }

    [Theory]
    [InlineData("""{"key": {"kind": 3, "name": "admin"}, "backendTls": {"hostname": "a", "pin": "b"}}""", false)]
    [InlineData("""{"key": {"kind": 3, "name": "admin"}, "spiffe": {}}""", false)]
    [InlineData("""{"key": {"kind": 2, "name": "admin"}, "endpoints": ["dns:admin"]}""", false)]
    [InlineData("""{"key": {"kind": 5, "name": "a/login"}, "policy": {"sourceRanges": "office"}}""", false)]
    [InlineData("""{"key": {"kind": 5, "name": "a/login"}, "policy": {"rateLimits": [null]}}""", false)]
    [InlineData("""{"key": {"kind": 5, "name": "a/login"}, "policy": {"basicAuth": {}}}""", false)]
    [InlineData("""{"key": {"kind": 99, "name": "a/unused"}, "module": {}}""", true)]
    public async Task Unreadable_part_affects_only_the_rules_that_use_it(string part, bool isServed)
    {
        var parts = CreateParts();
        parts.Add(JsonNode.Parse(part));

        Assert.NotEmpty(await RestartAsync(parts));

        Assert.Equal(isServed, await IsServedAsync(Port, Target));
        Assert.True(await IsServedAsync(Port, "/"));
    }

    [Fact]
    public async Task Truncated_file_is_ignored_instead_of_restoring_an_older_version()
    {
        var first = Frame("""{"to": "1", "parts": [], "removed": []}""");
        byte[] content = [.. first, .. Frame("""{"from": "1", "to": "2", "parts": [], "removed": []}""")];
        foreach (var length in Enumerable.Range(0, content.Length).Where(length => length != first.Length))
            Assert.Null(await RestoreAsync(content[..length]));
    }

    [Fact]
    [Slow]
    public async Task Damaged_file_never_crashes_the_proxy()
    {
        var message = CreateMessage(CreateParts());
        for (var position = 1; position < Descend(message).Count(); position++)
        {
            foreach (var replacement in new[] { "null", "{}", "[null]" })
            {
                var changed = message.DeepClone();
                Descend(changed).ElementAt(position).ReplaceWith(JsonNode.Parse(replacement));
                await RestoreAsync(Frame(changed.ToJsonString()));
            }
        }

        foreach (var json in new[] { "", "null", "{}", "[]", """{"to": "1", "parts": [], "removed": [], "new": 1}""" })
            Assert.Null(await RestoreAsync(Frame(json)));
    }

    private static IEnumerable<JsonNode> Descend(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(member => Descend(member.Value)).Prepend(node),
        JsonArray items => items.SelectMany(Descend).Prepend(node),
        _ => [node!],
    };

    private static byte[] Frame(string json)
    {
        byte[] message = [.. SnapshotMessages.Heartbeat, .. Encoding.UTF8.GetBytes(json)];
        BinaryPrimitives.WriteInt32BigEndian(message, message.Length - SnapshotMessages.HeaderLength);
        return message;
    }

    private static JsonNode CreatePublicRule() => JsonNode.Parse(
        """
        {"route": "a/public", "hostnames": ["a.example"], "matches": [{}], "filters": [],
         "backends": [{"name": "public", "weight": 1, "filters": []}]}
        """)!;

    /// <summary>Creates the parts on which the request for <see cref="Target"/> depends.</summary>
    private JsonArray CreateParts(PartKind kind = PartKind.Route, PortProtocol protocol = PortProtocol.Http)
    {
        const string Stream =
            """
            {"route": "a/admin", "hostnames": [""], "policies": ["a/login"],
             "backends": [{"name": "admin", "weight": 1, "filters": []}]}
            """;
        var isTcp = protocol == PortProtocol.Tcp;
        var route = $$"""
            "route": {"listeners": [{"gateway": "a/front", "port": 80, "name": "web"}],
              "rules": [{{(isTcp ? "" : Rule)}}], "streams": [{{(isTcp ? Stream : "")}}]}
            """;
        var host = $$"""
            "host": {"gateway": "a/front", "listener": {"name": "a", "hostname": "a.example", "rules": [{{Rule}}]} }
            """;
        var listener = isTcp
            ? """{"name": "web", "hostname": "", "rules": [], "streams": []}"""
            : """{"name": "web", "hostname": "a.example", "rules": [], "tls": {"minVersion": "1.2"}}""";
        return JsonNode.Parse($$"""
            [{"key": {"kind": 0, "name": "a/front"}, "ports": [{"gateway": "a/front", "port": 80, "proxyPort": {{Port}},
               "protocol": {{(int)protocol}}, "proxyProtocol": 2,
               "listeners": [{{(kind == PartKind.Host ? "" : listener)}}]}]},
             {"key": {"kind": {{(int)kind}}, "name": "a/admin"}, {{(kind == PartKind.Host ? host : route)}}},
             {"key": {"kind": 2, "name": "admin"}, "endpoints": ["{{Backend.Endpoint}}"]},
             {"key": {"kind": 5, "name": "a/login"}, "policy": {{Policy}}}]
            """)!.AsArray();
    }

    /// <summary>Adds another Gateway, and public rules and listeners to which a request could fall through.</summary>
    private JsonNode CreateMessage(JsonNode parts)
    {
        const string Fallback = """{"name": "any", "hostname": "", "rules": []}""";
        var message = JsonNode.Parse($$"""
            {"to": "1", "removed": [], "parts": {{parts.ToJsonString()[..^1]}},
             {"key": {"kind": 0, "name": "b/front"}, "ports":
               [{"gateway": "b/front", "port": 80, "proxyPort": {{otherPort}}, "listeners": [{{Fallback}}]}]},
             {"key": {"kind": 1, "name": "a/public"}, "route": {"rules": [{{CreatePublicRule()}}], "streams": [
               {"route": "a/public", "hostnames": [""], "backends": [{"name": "public", "weight": 1, "filters": []}]}],
               "listeners": [{"gateway": "a/front", "port": 80, "name": "web"},
                 {"gateway": "a/front", "port": 80, "name": "any"}, {"gateway": "b/front", "port": 80, "name": "any"}]}
             },
             {"key": {"kind": 2, "name": "public"}, "endpoints": ["{{Backend.Endpoint}}"]},
             {"key": {"kind": 2, "name": "ipv6"}, "endpoints": ["[fd00::1]:80"]}]}
            """)!;
        var listeners = message["parts"]![0]!["ports"]![0]!["listeners"]!.AsArray();
        if (listeners.All(listener => listener!["streams"] is null))
            listeners.Add(JsonNode.Parse(Fallback));
        message["parts"]![1]!["host"]?["listener"]!["rules"]!.AsArray().Add(CreatePublicRule());
        return message;
    }

    /// <summary>Lets one cache receive and save the parts, and serves what another cache restores.</summary>
    /// <returns>The errors that the proxy reports.</returns>
    private async Task<string> RestartAsync(JsonNode parts)
    {
        var change = CreateMessage(parts).Deserialize(SnapshotJson.Default.SnapshotChange)!;
        new SnapshotCache(SnapshotFile, Logs).Apply(change);
        var cache = new SnapshotCache(SnapshotFile, Logs);
        await Proxy.ApplySnapshotAsync((await cache.RestoreAsync(Cancellation))!);
        return string.Join(' ', cache.Errors);
    }

    /// <summary>Restores a file, and asserts that a warning is logged exactly if the file is ignored.</summary>
    private async Task<RoutingSnapshot?> RestoreAsync(byte[] content)
    {
        using var logs = new TestLogs();
        await File.WriteAllBytesAsync(SnapshotFile, content, Cancellation);
        var cache = new SnapshotCache(SnapshotFile, logs);
        var snapshot = await cache.RestoreAsync(Cancellation);
        Assert.Equal(snapshot is null, logs.Warnings.Any());
        Assert.Equal(snapshot is null, cache.Version.Length == 0);
        Assert.All(cache.Errors, error => Assert.NotEmpty(error.Message));
        return snapshot;
    }

    private async Task<bool> IsServedAsync(int port, string target)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"http://127.0.0.1:{port}{target}");
        request.Headers.Host = "a.example";
        request.Headers.ConnectionClose = true;
        try
        {
            using var response = await Client.SendAsync(request, Cancellation);
            return response.IsSuccessStatusCode;
        }
        catch (Exception exception) when (exception is HttpRequestException or System.Net.Sockets.SocketException)
        {
            return false;
        }
    }
}
