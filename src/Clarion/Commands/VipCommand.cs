using Clarion.Vip;
using Microsoft.Extensions.Logging;

namespace Clarion.Commands;

/// <summary>Implements <c>clarion vip</c>, which keeps a virtual IP for the API server on a healthy node.</summary>
internal sealed class VipCommand : DocumentedCommand
{
    private readonly Invocation invocation;

    private readonly Option<string[]> addresses = new("--address")
    {
        Description = "The virtual IP, an unused address in the nodes' subnet. Repeat it for a second IP family.",
        HelpName = "IP",
    };

    private readonly Option<string> keyFile = new("--key-file")
    {
        Description = "File with the agents' shared keys, one per line. The first key encrypts, and all keys decrypt.",
        HelpName = "FILE",
    };

    private readonly Setting<int> apiPort = CreatePortSetting("--api-port", "TCP port of the API server", 6443);
    private readonly Setting<int> gossipPort = CreatePortSetting("--gossip-port", "UDP port of the agents", 7948);

    private readonly Option<bool> ignoreConflicts = new("--ignore-conflicts")
    {
        Description = "Take the virtual IP even if another host replies for it, as a router with proxy ARP does.",
    };

    private readonly Setting<LogLevel> logLevel = Logging.CreateLevelSetting();

    public VipCommand(Invocation invocation)
        : base(
            "vip", "Keep a virtual IP for the API server on a healthy node.",
            "clarion vip --address 192.168.1.5 --key-file /etc/kubernetes/vip.key")
    {
        this.invocation = invocation;
        Details =
        [
            "Run the agent as root, with the same options on every control-plane node. The agents discover each other "
            + "on the local network, and need no API credentials and no other part of Clarion.",
        ];
        Option[] options = [addresses, keyFile, apiPort, gossipPort, ignoreConflicts, logLevel];
        foreach (var option in options)
            Add(option);
        SetAction(RunAsync);
    }

    private static Setting<int> CreatePortSetting(string name, string subject, int defaultPort) => new(
        name, null, $"{subject}, from 1 to 65535. Default: {defaultPort}.", defaultPort,
        OptionParsers.CreateIntegerParser(1, 65535))
    {
        HelpName = "PORT",
    };

    private static string? ValidateAddresses(string[] texts)
    {
        HashSet<IpFamily> families = [];
        foreach (var text in texts)
        {
            if (!IpAddress.TryParse(text, out var address) || !address.IsUnicast || address.IsLinkLocal)
                return $"Invalid value \"{text}\" for --address. Use a unicast address such as 192.168.1.5.";
            if (!families.Add(address.Family))
                return $"--address {text} is a second {address.Family} address. Use one address per IP family.";
        }

        return null;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (parsed.GetValue(addresses) is not [_, ..] texts || parsed.GetValue(keyFile) is not [_, ..] path)
            return invocation.Fail("An option is missing. Specify both --address and --key-file.", ExitCode.UsageError);
        if (ValidateAddresses(texts) is { } addressError)
            return invocation.Fail(addressError, ExitCode.UsageError);

        var options = new VipOptions(
            IpAddress.ParseDistinct(texts).Sort(), path, parsed.GetValue(apiPort), (ushort)parsed.GetValue(gossipPort),
            parsed.GetValue(ignoreConflicts));
        using var loggers = Logging.Create(parsed.GetRequiredValue(logLevel));
        if (!VipAgent.TryCreate(options, TimeProvider.System, loggers, out var agent, out var error))
            return invocation.Fail(error, ExitCode.UsageError);

        var logger = loggers.CreateLogger("Clarion");
        Log.Starting(logger, Name, Logging.Version);
        try
        {
            await agent.RunAsync(cancellationToken);
        }
        catch (IOException exception)
        {
            return invocation.Fail(exception.Message, ExitCode.ProblemFound);
        }

        Log.Stopped(logger, Name);
        return ExitCode.Success;
    }
}
