using System.Net;
using System.Net.Sockets;
using Clarion.Hosting.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Commands.Dashboard;

/// <summary>
/// Implements <c>clarion dashboard</c>, which serves a live view of the inspection commands' output to a browser.
/// </summary>
internal sealed class DashboardCommand : DocumentedCommand
{
    private readonly Invocation invocation;
    private readonly ClusterConnectionSettings cluster = new();
    private readonly Setting<int> port = new(
        "--port", null,
        "TCP port on 127.0.0.1 to listen on, from 0 to 65535. Default: 0, which selects a free port.",
        0, OptionParsers.CreateIntegerParser(0, 65535))
    {
        HelpName = "PORT",
    };

    public DashboardCommand(Invocation invocation)
        : base(
            "dashboard", "Serve a live, read-only web dashboard on localhost.",
            "clarion dashboard", "clarion dashboard --port 8080")
    {
        this.invocation = invocation;
        Details =
        [
            "Prints a URL and runs until interrupted. The dashboard reads the cluster with your credentials and "
            + "makes no changes. The URL contains a secret token: any user of this machine who has the URL can view "
            + "the same data as you.",
        ];
        Add(port);
        cluster.AddTo(this);
        SetAction((parsed, cancellationToken) => cluster.RunInSessionAsync(
            parsed, invocation, session => ServeAsync(session, parsed.GetValue(port), cancellationToken)));
    }

    /// <summary>Connects to the cluster and loads the first overview.</summary>
    /// <returns>The failure to report, or null on success.</returns>
    private static async Task<CommandOutcome?> ConnectAsync(
        ClusterSession session, LiveOverview overview, CancellationToken cancellationToken)
    {
        if (await session.ConnectAsync(cancellationToken) is { } connectError)
            return CommandOutcome.Failed(connectError);
        if (await session.CheckInstalledAsync(cancellationToken) is { } failure)
            return failure;
        return await overview.InitializeAsync(cancellationToken) is { } readError
            ? CommandOutcome.Failed(readError)
            : null;
    }

    private async Task<int> ServeAsync(ClusterSession session, int requestedPort, CancellationToken cancellationToken)
    {
        await using var overview = new LiveOverview(session);
        var failure = await ConnectAsync(session, overview, cancellationToken);
        session.Progress.Dispose();
        if (failure is not null)
            return invocation.Print(failure, OutputFormat.Table);
        await using var requests = new RecentRequests(session);
        var handler = new DashboardHandler(session, overview, requests);
        ListenOptions? listenOptions = null;
        try
        {
            await using var server = await SimpleHttpServer.StartAsync(
                options => options.Listen(IPAddress.Loopback, requestedPort, endpoint => listenOptions = endpoint),
                handler.HandleAsync, cancellationToken);
            await invocation.Terminal.Error.WriteLineAsync(
                "Open this URL in your browser. Press Ctrl-C to stop.", CancellationToken.None);
            await invocation.Terminal.Output.WriteLineAsync(
                $"http://{listenOptions!.IPEndPoint}{handler.RootPath}", CancellationToken.None);
            await overview.RunAsync(cancellationToken);
            return ExitCode.Success;
        }
        catch (Exception exception) when (exception is IOException or SocketException)
        {
            return invocation.Fail(
                $"Cannot serve the dashboard: {exception.Message.TrimEnd('.')}. Choose another --port.",
                ExitCode.UsageError);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
    }
}
