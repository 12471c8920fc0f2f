using System.Net;
using Clarion.Components;
using Clarion.EmbeddedApiServer;
using Microsoft.Extensions.Logging;

namespace Clarion.LabCli;

/// <summary>Implements <c>clarion api-server</c>, which runs the embedded API server.</summary>
internal sealed class EmbeddedApiServerCommand : DocumentedCommand
{
    private readonly Setting<string> directory = new(
        "--directory", null,
        "Directory for the CA, tokens and kubeconfig files. It is created if necessary. Default: "
            + "~/.clarion/api-server.",
        "", OptionParsers.ParseText)
    {
        HelpName = "DIRECTORY",
    };

    private readonly Setting<IPAddress> listen = new(
        "--listen", null,
        "IP address to listen on. A non-loopback address allows remote access for any client that has a token. "
        + "Default: 127.0.0.1.",
        IPAddress.Loopback, ParseAddress)
    {
        HelpName = "ADDRESS",
    };

    private readonly Setting<int> port = new(
        "--port", null,
        "TCP port to listen on, from 0 to 65535. Use 0 to select a free port. Default: 6443.",
        6443, OptionParsers.CreateIntegerParser(0, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<LogLevel> logLevel = Logging.CreateLevelSetting();

    public EmbeddedApiServerCommand()
        : base(
            "api-server",
            "Run the embedded Kubernetes API server, for experiments and tests.",
            "clarion api-server --directory ./api-server --port 6443")
    {
        Details = ["The server keeps all objects in memory. They are lost when it stops."];
        foreach (var option in new Option[] { directory, listen, port, logLevel })
            Add(option);
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parseResult, CancellationToken cancellationToken)
    {
        using var loggers = Logging.Create(parseResult.GetRequiredValue(logLevel));
        var folder = parseResult.GetValue(directory) is { Length: > 0 } requestedDirectory
            ? Path.GetFullPath(requestedDirectory)
            : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".clarion", "api-server");
        var options = new EmbeddedApiServerOptions(folder)
        {
            ListenAddress = parseResult.GetRequiredValue(listen),
            Port = parseResult.GetValue(port),
            LoggerFactory = loggers,
        };
        try
        {
            await using var server = await EmbeddedApiServerHost.StartAsync(options, cancellationToken);
            await Console.Out.WriteLineAsync($"export KUBECONFIG={server.AdminKubeconfigPath}", CancellationToken.None);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            return ExitCode.Success;
        }
        catch (EmbeddedApiServerStartException exception)
        {
            await Console.Error.WriteLineAsync($"clarion api-server: {exception.Message}", CancellationToken.None);
            return ExitCode.ProblemFound;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
    }

    private static IPAddress ParseAddress(string text) => IPAddress.TryParse(text, out var address)
        ? address
        : throw new FormatException("Use an IP address such as 127.0.0.1, 0.0.0.0 or ::1.");
}
