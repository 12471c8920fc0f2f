namespace Clarion.CommandLine;

/// <summary>A root command whose help lists the commands in groups.</summary>
internal sealed class GroupedRootCommand(string description) : RootCommand(description)
{
    private readonly List<CommandGroup> groups = [];

    /// <summary>The groups in the order in which help lists them. Hidden commands belong to no group.</summary>
    public IReadOnlyList<CommandGroup> Groups => groups;

    /// <summary>Adds commands that help lists under a common heading.</summary>
    public void AddGroup(string title, params Command[] commands)
    {
        groups.Add(new CommandGroup(title, commands));
        foreach (var command in commands)
            Add(command);
    }
}

/// <summary>Commands that help lists under a common heading.</summary>
internal sealed record CommandGroup(string Title, IReadOnlyList<Command> Commands);
