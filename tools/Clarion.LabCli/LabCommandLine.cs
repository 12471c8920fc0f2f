namespace Clarion.LabCli;

/// <summary>
/// The command line of <c>clarion-lab</c>. Users reach it through the <c>./clarion</c> script, so its help and its
/// messages use the name <c>clarion</c>.
/// </summary>
internal static class LabCommandLine
{
    public static RootCommand CreateRoot(Invocation invocation)
    {
        var root = new RootCommand("Clarion's lab and embedded API server, for experiments and tests.")
        {
            new EmbeddedApiServerCommand(),
            new LabCommand(invocation),
        };
        HelpPageAction.AttachTo(root, invocation);
        return root;
    }
}
