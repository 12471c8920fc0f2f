using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Api.Authentication;
using Clarion.Hosting.Http;
using Clarion.Testing.Clocks;
using Clarion.Testing.Waiting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Tests.Integration.Hosting.Http;

/// <summary>Verifies that a client without a token cannot lock out authorized clients.</summary>
public sealed class AuthenticatedServerTests : IAsyncDisposable
{
    private const string ValidToken = "good";
    private const string SlowToken = "slow";
    private const string ViewerAddress = "127.77.1.1";
    private const string AttackerAddress = "127.77.1.66";

    private readonly CancellationTokenSource stop = new();
    private readonly List<TcpClient> connections = [];
    private readonly FakeTokenAuthorizer authorizer = new();
    private readonly Task serverTask;
    private ListenOptions? listener;

    public AuthenticatedServerTests() => serverTask = new AuthenticatedServer(
        authorizer, new Dictionary<string, RequestDelegate> { ["/"] = _ => Task.CompletedTask },
        options => options.Listen(IPAddress.Loopback, 0, endpoint => listener = endpoint), Assert.Fail)
        .RunAsync(stop.Token);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Server_rate_limits_invalid_tokens_per_source_address()
    {
        var attacker = await ConnectAsync(AttackerAddress);
        for (var i = 0; i < TokenAuthorizer.MaxReviewsPerSecond; i++)
            Assert.Equal("401", await SendRequestAsync(attacker, $"guess-{i}"));
        Assert.Equal("429", await SendRequestAsync(attacker, "over-limit"));

        Assert.Equal("200", await SendRequestAsync(await ConnectAsync(ViewerAddress), ValidToken));
    }

    /// <summary>
    /// The new client can have the same address as the attacker, because all requests through the API server proxy
    /// share one address.
    /// </summary>
    [Theory]
    [InlineData(ViewerAddress)]
    [InlineData(AttackerAddress)]
    public async Task Server_accepts_a_new_client_when_an_attacker_holds_all_connections(string source)
    {
        await OpenAttackerConnectionsAsync(AuthenticatedServer.MaxConnections);

        Assert.Equal("200", await SendRequestAsync(await ConnectAsync(source), ValidToken));
    }

    [Fact]
    public async Task Server_closes_the_oldest_connection_of_the_busiest_address_at_the_limit()
    {
        var viewer = await ConnectAsync(ViewerAddress);
        Assert.Equal("200", await SendRequestAsync(viewer, ValidToken));
        await OpenAttackerConnectionsAsync(AuthenticatedServer.MaxConnections);

        Assert.Null(await SendRequestAsync(connections[1], ""));
        Assert.Equal("401", await SendRequestAsync(connections[2], ""));
        Assert.Equal("200", await SendRequestAsync(viewer, ValidToken));
    }

    [Fact]
    public async Task Server_keeps_a_connection_open_while_its_token_is_being_reviewed()
    {
        var response = SendRequestAsync(await ConnectAsync(AttackerAddress), SlowToken);
        await authorizer.SlowReviewStarted.Task.WaitAsync(Cancellation);
        await OpenAttackerConnectionsAsync(AuthenticatedServer.MaxConnections);
        authorizer.SlowReview.SetResult(TokenAuthorization.Granted);

        Assert.Equal("200", await response);
        Assert.Null(await SendRequestAsync(connections[1], ""));
    }

    public async ValueTask DisposeAsync()
    {
        connections.ForEach(connection => connection.Dispose());
        await stop.CancelAsync();
        await serverTask;
        stop.Dispose();
    }

    private async Task OpenAttackerConnectionsAsync(int count)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal("401", await SendRequestAsync(await ConnectAsync(AttackerAddress), ""));
    }

    private async Task<TcpClient> ConnectAsync(string source)
    {
        var connection = new TcpClient(new IPEndPoint(IPAddress.Parse(source), 0));
        connections.Add(connection);
        var address = await Eventually.WaitUntilAsync(
            "the server listens", TimeSpan.FromSeconds(60), _ => Task.FromResult(listener?.IPEndPoint),
            endPoint => endPoint?.Port > 0, Cancellation);
        await connection.ConnectAsync(address!, Cancellation);
        return connection;
    }

    /// <summary>
    /// Sends a request and returns the status code, or <c>null</c> if the server closed the connection.
    /// </summary>
    private static async Task<string?> SendRequestAsync(TcpClient connection, string token)
    {
        var stream = connection.GetStream();
        using var reader = new StreamReader(stream, leaveOpen: true);
        try
        {
            // Only error responses have a body. It is chunked and ends with a zero-length chunk and an empty line.
            await stream.WriteAsync(
                Encoding.ASCII.GetBytes($"GET / HTTP/1.1\r\nHost: a\r\nToken: {token}\r\n\r\n"), Cancellation);
            var code = (await reader.ReadLineAsync(Cancellation))?.Split(' ')[1];
            var lastLine = code == "200" ? "" : "0";
            while (await reader.ReadLineAsync(Cancellation) is { } line && line != lastLine)
            {
            }

            if (code != "200")
                await reader.ReadLineAsync(Cancellation);
            return code;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>
    /// An authorizer that accepts <see cref="ValidToken"/> immediately. The test completes the review of
    /// <see cref="SlowToken"/>.
    /// </summary>
    private sealed class FakeTokenAuthorizer() : TokenAuthorizer(new ManualTime())
    {
        public TaskCompletionSource SlowReviewStarted { get; } = new(
            TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<TokenAuthorization> SlowReview { get; } = new();

        public override string Requirement => "a bearer token is required";

        public override string GetToken(IHeaderDictionary headers) => headers["Token"].ToString();

        protected override Task<TokenAuthorization> ReviewAsync(string token, CancellationToken cancellationToken)
        {
            if (token != SlowToken)
                return Task.FromResult(
                    token == ValidToken ? TokenAuthorization.Granted : TokenAuthorization.Unauthenticated);
            SlowReviewStarted.SetResult();
            return SlowReview.Task;
        }
    }
}
