using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Exchanges;
using Clarion.Routing.Snapshots;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Telemetry.AccessLogs;

/// <summary>The base class for tests of the access log. Only the test advances the clock.</summary>
public abstract class AccessLogTest : ProxyTest
{
    protected const string Service = "a/web:80";

    private readonly List<ScriptedEndpoint> endpoints = [];

    protected AccessLogTest(AccessLogSettings settings)
        : this(new ManualTime(), settings)
    {
    }

    private AccessLogTest(ManualTime time, AccessLogSettings settings)
        : base(time, log: settings) => Time = time;

    protected ManualTime Time { get; }

    protected static HttpRule ServiceRule => CreateRule() with { Backends = [new WeightedBackend(Service, 1, [])] };

    /// <summary>The address of the last scripted endpoint.</summary>
    protected string Address => endpoints[^1].Address;

    public override ValueTask DisposeAsync()
    {
        endpoints.ForEach(endpoint => endpoint.Dispose());
        GC.SuppressFinalize(this);
        return base.DisposeAsync();
    }

    [SuppressMessage("Security", "CA5350", Justification = "htpasswd defines the hash.")]
    protected static ProxyPolicy RequireUser(string user) => new()
    {
        BasicAuth = new BasicAuthRule(
            "Site",
            new Dictionary<string, string> { [user] = "{SHA}" + Convert.ToBase64String(SHA1.HashData("pw"u8)) }),
    };

    protected static string LogIn(string user, string password = "pw") =>
        $"Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{user}:{password}"))}\r\n";

    protected static string CreateRequest(string line, string headers = "") =>
        $"{line} HTTP/1.1\r\nHost: a.example\r\nConnection: close\r\n{headers}\r\n";

    protected static async Task ReceiveUntilAsync(Socket client, string text)
    {
        var buffer = new byte[4_096];
        for (var received = ""; !received.Contains(text, StringComparison.Ordinal);)
        {
            var length = await client.ReceiveAsync(buffer, Cancellation);
            Assert.True(length > 0, received);
            received += Encoding.Latin1.GetString(buffer, 0, length);
        }
    }

    protected async Task<Socket> StartRequestAsync(string request)
    {
        var client = await LoopbackClient.ConnectAsync("127.0.0.1", Port);
        await client.SendAsync(Encoding.Latin1.GetBytes(request), Cancellation);
        return client;
    }

    /// <summary>Serves a rule, and runs a script for each request that <see cref="Service"/> receives.</summary>
    private protected Task ServeScriptAsync(
        Func<ScriptedConnection, Task> script, HttpRule? rule = null, bool isHttp2 = false)
    {
        endpoints.Add(new ScriptedEndpoint(isHttp2, null, script));
        rule ??= CreateRule() with { Backends = [new WeightedBackend(Service, 1, [], isHttp2)] };
        return Proxy.ApplySnapshotAsync(new RoutingSnapshot(
            [CreatePort(rule)], new Dictionary<string, IReadOnlyList<string>> { [Service] = [Address] })
        {
            Policies = Policies.ToDictionary(),
        });
    }

    private protected async Task<Exchange> WaitForExchangeAsync(Func<Exchange, bool> matches)
    {
        Exchange? found = null;
        await Eventually.WaitUntilAsync(
            "the request has the expected state", TimeSpan.FromMinutes(1), _ => Task.FromResult(Find()), Cancellation);
        return found!;

        bool Find()
        {
            found = Proxy.Capacity.Connections.All.SelectMany(connection => connection.GetRequests()).OfType<Exchange>()
                .FirstOrDefault(matches);
            return found is not null;
        }
    }

    /// <summary>Asserts that describing, formatting and buffering a request allocates nothing.</summary>
    protected async Task AssertNoAllocationAsync()
    {
        await ServeScriptAsync(
            connection => connection.StartBodyAsync(), ServiceRule with { Policies = AddPolicy(RequireUser("ann")) });
        using var client = await StartRequestAsync(
            CreateRequest("GET /a?b", $"{LogIn("ann")}User-Agent: \"x\"\r\nReferer: http://b/?c\r\n"));
        await ReceiveUntilAsync(client, "\r\n\r\n");
        var exchange = await WaitForExchangeAsync(_ => true);

        Allocations.AssertNone(() =>
        {
            for (var i = 0; i < 200; i++)
                Clarion.Proxy.Requests.RequestLog.Write(AccessLog.Writer, exchange);
        });
    }
}
