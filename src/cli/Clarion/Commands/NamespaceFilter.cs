namespace Clarion.Commands;

/// <summary>
/// The <c>-n</c> option. As in kubectl, it selects the namespace of the objects that the user names or lists. Clarion's
/// own namespace has a separate option, <see cref="ClusterConnectionSettings.Namespace"/>.
/// </summary>
/// <param name="description">The help text of the option.</param>
internal sealed class NamespaceFilter(string description)
{
    private readonly Setting<string> setting = new("--namespace", null, description, "", OptionParsers.ParseText)
    {
        HelpName = "NAMESPACE",
        Aliases = { "-n" },
    };

    public void AddTo(Command command) => command.Options.Insert(0, setting);

    /// <summary>Returns the selected namespace, or null for all namespaces.</summary>
    public string? GetValue(ParseResult parsed) => parsed.GetValue(setting) is { Length: > 0 } value ? value : null;
}
