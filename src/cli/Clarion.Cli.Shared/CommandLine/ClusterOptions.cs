namespace Clarion.CommandLine;

/// <summary>Creates the options that select a cluster and Clarion's namespace.</summary>
internal static class ClusterOptions
{
    /// <summary>The namespace in which the manifests install Clarion.</summary>
    public const string DefaultNamespace = "metallb-system";

    /// <summary>The name of the option for Clarion's namespace.</summary>
    public const string NamespaceOptionName = "--clarion-namespace";

    public static Setting<string> CreateKubeconfigSetting() => new(
        "--kubeconfig", null,
        "Path of the kubeconfig file. Default: $KUBECONFIG, then the pod's service account, then ~/.kube/config.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
    };

    public static Setting<string> CreateContextSetting() => new(
        "--context", null, "Name of the kubeconfig context to use. Default: the current context.", "",
        OptionParsers.ParseText)
    {
        HelpName = "NAME",
    };

    /// <summary>Creates the option for Clarion's namespace.</summary>
    /// <param name="defaultDescription">The description of the default value in the help text.</param>
    public static Setting<string> CreateNamespaceSetting(string defaultDescription) => new(
        NamespaceOptionName, "METALLB_NAMESPACE",
        $"Namespace in which Clarion is installed. Default: {defaultDescription}.",
        DefaultNamespace, OptionParsers.ParseText)
    {
        HelpName = "NAMESPACE",
    };
}
