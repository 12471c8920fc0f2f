using System.Net;
using Clarion.Components;
using Clarion.Vip;

namespace Clarion.Commands.Vips;

/// <summary>Implements <c>clarion vip forget</c>, which removes a node from the agents' member lists.</summary>
internal sealed class VipForgetCommand : DocumentedCommand
{
    private readonly Invocation invocation;
    private readonly Setting<int> statusPort = VipOptionSet.CreateStatusPortSetting();

    private readonly Argument<string> node = new("node")
    {
        HelpName = "IP",
        Description = "Address of the removed node, as listed by clarion vip status.",
    };

    public VipForgetCommand(Invocation invocation)
        : base("forget", "Stop reporting a control-plane node that was removed.", "clarion vip forget 192.168.1.13")
    {
        this.invocation = invocation;
        Details = ["Run the command on one node whose agent lists the removed node. The other agents forget it too."];
        Add(node);
        Add(statusPort);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var text = parsed.GetRequiredValue(node);
        if (!IpAddress.TryParse(text, out var address))
            return invocation.Fail($"Invalid node \"{text}\". Use the node's IP address.", ExitCode.UsageError);

        var url = new Uri($"http://127.0.0.1:{parsed.GetValue(statusPort)}{VipReport.MembersPath}?node={address}");
        using var handler = new SocketsHttpHandler { UseProxy = false };
        using var client = new HttpClient(handler) { Timeout = TimeSpan.FromSeconds(5) };
        try
        {
            using var response = await client.DeleteAsync(url, cancellationToken);
            if (response.StatusCode == HttpStatusCode.Conflict)
            {
                return invocation.Fail(
                    $"Node {address} is not a member, or its agent may still be running. Check the address with "
                    + "\"clarion vip status\", and stop that agent first.",
                    ExitCode.ProblemFound);
            }

            response.EnsureSuccessStatusCode();
        }
        catch (Exception exception) when (exception is HttpRequestException or { InnerException: TimeoutException })
        {
            return invocation.Fail(
                $"The request to the agent at {url.Authority} failed ({exception.Message.TrimEnd('.')}). Run the "
                + "command on a control-plane node whose agent is running.",
                ExitCode.Unreachable);
        }

        var document = new Document(new TextSection("result", [$"Forgot node {address}."]));
        return invocation.Print(CommandOutcome.FromDocument(document, hasProblem: false), OutputFormat.Table);
    }
}
