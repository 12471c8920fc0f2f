using System.Net;
using Clarion.Hub;
using Clarion.Verbs;
using Microsoft.Extensions.Logging;

namespace Clarion.LabCli;

/// <summary><c>clarion hub</c>.</summary>
internal sealed class HubVerb : Command
{
    private readonly Setting<string> directory = new(
        "--directory", null,
        "Directory for its CA, tokens and kubeconfig files, created if missing; default: ~/.clarion/hub.",
        "", Parser.Text);

    private readonly Setting<IPAddress> listen = new(
        "--listen", null,
        "Address to listen on. Beyond loopback, anyone with a token has access.", IPAddress.Loopback, Address);

    private readonly Setting<int> port = new(
        "--port", null, "TCP port, 1 to 65535; 0: any free one.", 6443, Parser.IntegerBetween(0, 65535));

    private readonly Setting<LogLevel> logLevel = Logging.LevelSetting();

    public HubVerb()
        : base(
            "hub",
            "Serve the Kubernetes API from memory, for experiments and tests. All data is lost when it stops. "
            + "Example: clarion hub --directory ./hub --port 6443")
    {
        foreach (var option in new Option[] { directory, listen, port, logLevel })
            Add(option);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using var loggers = Logging.Create(parsed.GetRequiredValue(logLevel));
        var folder = parsed.GetValue(directory) is { Length: > 0 } given
            ? Path.GetFullPath(given)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".clarion", "hub");
        var options = new HubOptions(folder)
        {
            Listen = parsed.GetRequiredValue(listen),
            Port = parsed.GetValue(port),
            Loggers = loggers,
        };
        try
        {
            await using var hub = await HubServer.StartAsync(options, cancellationToken);
            await Console.Out.WriteLineAsync($"export KUBECONFIG={hub.AdminKubeconfig}");
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            return ExitCode.Fine;
        }
        catch (HubStartException problem)
        {
            await Console.Error.WriteLineAsync($"clarion hub: {problem.Message}");
            return ExitCode.ProblemFound;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Fine;
        }
    }

    private static IPAddress Address(string text) => IPAddress.TryParse(text, out var address)
        ? address
        : throw new FormatException("is not an IP address; use for example 127.0.0.1, 0.0.0.0 or ::");
}
