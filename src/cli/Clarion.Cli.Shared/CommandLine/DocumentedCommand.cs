namespace Clarion.CommandLine;

/// <summary>A command whose help includes examples and, optionally, a longer description.</summary>
internal class DocumentedCommand : Command
{
    /// <param name="summary">One imperative sentence that describes the command.</param>
    /// <param name="examples">Example command lines, the most useful one first.</param>
    public DocumentedCommand(string name, string summary, params string[] examples)
        : base(name, summary) => Examples = examples;

    public IReadOnlyList<string> Examples { get; }

    /// <summary>The paragraphs that help shows after the summary.</summary>
    public IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>The arguments and options for which shell completion offers names from the cluster.</summary>
    public Dictionary<Symbol, CompletedNames> Completions { get; } = [];

    /// <summary>Whether the command is rejected on other operating systems. Its help works everywhere.</summary>
    public bool NeedsLinux { get; init; }

    /// <summary>How long the command has to stop after SIGTERM, or null for the default.</summary>
    public TimeSpan? TerminationTimeout { get; init; }
}
