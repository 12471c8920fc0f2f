using Clarion.Lab.Display;

namespace Clarion.Lab.Control;

/// <summary>Keeps the lab running after the tour and, in a terminal, turns key presses into lab commands.</summary>
internal sealed class InteractiveConsole(RunningLab lab, LabCommands commands, Screen screen, LabConsole console)
{
    private volatile string selectedNode = "";

    /// <summary>
    /// The help lines for the keys that currently work. The list is empty if there is no keyboard input.
    /// </summary>
    public IReadOnlyList<string> HelpLines
    {
        get
        {
            if (console.Keys is null)
                return [];
            if (lab.Activity.Length > 0)
                return ["  keys: q quit"];
            var target = selectedNode.Length > 0
                ? selectedNode
                : "the announcing node (type a digit first to choose a node)";
            return
            [
                $"  keys for {target}:",
                "  c power off   x unplug the cable   r restart the speaker   d drain",
                "  u undo everything   a add a Service   q quit",
            ];
        }
    }

    /// <summary>
    /// Handles keys during startup and the tour: <c>q</c> stops the lab, and all other keys are ignored.
    /// </summary>
    /// <param name="stopLab">Stops the lab.</param>
    /// <param name="cancellationToken">Canceled when the tour is over.</param>
    public async Task WaitForQuitKeyAsync(Action stopLab, CancellationToken cancellationToken)
    {
        if (console.Keys is null)
            return;
        await foreach (var key in console.Keys.ReadAllAsync(cancellationToken))
        {
            if (key == 'q')
                stopLab();
        }
    }

    /// <summary>Runs until the user types <c>q</c> or the lab is stopped in another way.</summary>
    public async Task RunAsync(string kubeconfig, CancellationToken cancellationToken)
    {
        screen.Print("");
        screen.Print($"  kubectl:  export KUBECONFIG={kubeconfig}");
        if (console.Keys is null)
        {
            screen.Print($"  stop it:  {lab.Options.FormatCommand("down")}");
            await Task.Delay(Timeout.InfiniteTimeSpan, lab.Time, cancellationToken);
            return;
        }

        if (!screen.IsTerminal)
            HelpLines.ToList().ForEach(screen.Print);
        await foreach (var key in console.Keys.ReadAllAsync(cancellationToken))
        {
            if (key == 'q')
                return;
            if (TranslateKey(key) is not { } line)
                continue;
            var result = await commands.RunAsync(line, cancellationToken);
            screen.Print($"  {line}: {result.Text}");
        }
    }

    private string? TranslateKey(char key)
    {
        if (key is >= '1' and <= '9')
        {
            selectedNode = $"n{key}";
            return null;
        }

        return key switch
        {
            'c' => CreateNodeCommand("crash"),
            'x' => CreateNodeCommand("cut"),
            'r' => CreateNodeCommand("restart"),
            'd' => CreateNodeCommand("drain"),
            'u' => "restore",
            'a' => "add",
            _ => null,
        };
    }

    private string? CreateNodeCommand(string command)
    {
        var node = selectedNode.Length > 0 ? selectedNode : lab.OwnerMonitor.View.ByArp;
        selectedNode = "";
        if (node.Length > 0)
            return $"{command} {node}";
        screen.Print($"  {command}: no node announces the IP right now. Type a digit first to choose a node.");
        return null;
    }
}
