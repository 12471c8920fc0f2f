using System.CommandLine.Parsing;
using Clarion.CommandLine;
using Clarion.Vip;

namespace Clarion.Components;

/// <summary>Implements <c>clarion vip</c>, which keeps a virtual IP for the API server on a healthy node.</summary>
internal sealed class VipCommand : DocumentedCommand
{
    private readonly Invocation invocation;
    private readonly VipOptionSet optionSet = new();

    public VipCommand(Invocation invocation, params Command[] subcommands)
        : base(
            "vip", "Keep a virtual IP for the API server on a healthy node.",
            "clarion vip --address 192.168.1.5 --key-file /etc/kubernetes/clarion-vip.key")
    {
        this.invocation = invocation;
        Details =
        [
            "Run the agent as root, with the same options on every control-plane node. The agents discover each other "
            + "on the local network, and need no API credentials and no other part of Clarion.",
        ];
        optionSet.AddTo(this);
        foreach (var subcommand in subcommands)
        {
            subcommand.Validators.Add(RejectAgentOptions);
            Add(subcommand);
        }

        NeedsLinux = true;
        SetAction(RunAsync);
    }

    /// <summary>Rejects the options before the name of a subcommand, which would be ignored.</summary>
    private static void RejectAgentOptions(CommandResult result)
    {
        var earlier = ((CommandResult)result.Parent!).Children.OfType<OptionResult>();
        if (earlier.FirstOrDefault(option => !option.Implicit) is { } misplaced)
            result.AddError($"{misplaced.Option.Name} has no effect before \"{result.Command.Name}\". Move it.");
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        if (!optionSet.TryRead(parsed, out var options, out var error))
            return invocation.Fail(error, ExitCode.UsageError);
        using var loggers = Logging.Create(parsed.GetRequiredValue(optionSet.LogLevel));
        var logger = loggers.CreateLogger("Clarion");
        try
        {
            error = await VipStartup.RunAsync(
                options, TimeProvider.System, loggers, () => ComponentProcess.Initialize(Name, logger),
                cancellationToken);
        }
        catch (IOException exception)
        {
            return invocation.Fail(exception.Message, ExitCode.ProblemFound);
        }

        if (error is not null)
            return invocation.Fail(error, ExitCode.UsageError);
        Log.Stopped(logger, Name);
        return ExitCode.Success;
    }
}
