using System.Text.Json.Nodes;
using Clarion.Api.Networking;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>The settings of one ingress-nginx controller, from its manifests or from its Helm values.</summary>
/// <param name="Item">The object that contains <paramref name="Config"/>.</param>
/// <param name="Path">The location of <paramref name="Config"/> in the object.</param>
/// <param name="Values">The Helm values, or null for a ConfigMap.</param>
internal sealed record NginxInstallation(InputObject Item, JsonObject Config, string Path, JsonObject? Values = null)
{
    /// <summary>The report on the workload or the Helm values, with the problems found while reading them.</summary>
    public required ObjectReport Report { get; init; }

    public required NginxArguments Arguments { get; init; }

    /// <summary>Whether the whole configuration was read, so that a missing setting has its default value.</summary>
    public bool IsConfigComplete { get; init; }

    /// <summary>The classes that the chart creates.</summary>
    public IReadOnlyList<string> DeclaredClasses { get; init; } = [];

    /// <summary>Whether the chart makes its class the cluster's default.</summary>
    public bool DeclaresDefaultClass { get; init; }

    /// <summary>The Services that select the controller's pods, or null if the pods are unknown.</summary>
    public IReadOnlyList<ControllerService>? Services { get; init; }

    /// <summary>Whether the controller listens on the IPs of its nodes.</summary>
    public bool UsesHostPorts { get; init; }

    public IReadOnlyList<NginxPort> Ports { get; init; } = [];

    /// <summary>The namespace and the labels of the chart's pods, or null if the namespace is unknown.</summary>
    public Workload? ChartPod { get; init; }

    /// <summary>Returns whether an object's name or labels suggest that it is a part of ingress-nginx.</summary>
    public static bool BelongsToNginx(InputObject item)
    {
        var labels = item.Json.GetObject("metadata").GetObject("labels");
        string?[] names = [item.Name, labels.GetString("app.kubernetes.io/name"), labels.GetString("helm.sh/chart")];
        return names.Any(IsNginxName);
    }

    public static bool IsNginxName(string? name) => name is not null
        && (name.Contains("ingress-nginx", StringComparison.Ordinal)
            || name.Contains("nginx-ingress", StringComparison.Ordinal));

    /// <summary>Returns the path of a key of <see cref="Config"/>.</summary>
    public string GetField(string key) => $"{Path}.{key}";

    /// <summary>Adds a note to an Ingress whose snippets the controller does not run.</summary>
    public void CheckSnippets(ObjectReport ingress)
    {
        string[] names = ["configuration-snippet", "server-snippet", "auth-snippet"];
        if (!names.Any(name => ingress.Input.Annotations.ContainsKey(NginxAnnotations.Prefix + name)))
            return;
        var setting = Config["allow-snippet-annotations"] ?? Values.GetObject("controller")?["allowSnippetAnnotations"];
        var cause = AnnotationSyntax.ParseBoolean(setting?.ToString()) switch
        {
            false => "allow-snippet-annotations is false",
            null => "allow-snippet-annotations is not set, and is false by default since v1.9",
            _ when $"{Config["annotations-risk-level"]}".Equals("Critical", StringComparison.OrdinalIgnoreCase) => null,
            _ => "annotations-risk-level is not Critical, which snippets require since v1.12",
        };
        if (cause is not null)
        {
            ingress.Notes.Add($"Snippets are disabled in ingress-nginx: {cause}. It may not serve this Ingress at "
                + "all, but Clarion serves it and applies the snippets.");
        }
    }

    /// <summary>Returns the class names that the controller serves, starting with its main class.</summary>
    public List<string> GetClassNames(IReadOnlyList<IngressClass> classes)
    {
        var names = DeclaredClasses
            .Union(classes.Where(Arguments.Selects).Select(entry => entry.Metadata.Name)).ToList();

        // Most controllers keep the default of --ingress-class, which can name the class of another controller.
        if (names.Count == 0)
            names.Add(Arguments.LegacyClass);
        var defaultName = new IngressClassSelector(classes).GetRequestedName(new Ingress());
        if (DeclaresDefaultClass || names.Contains(defaultName ?? "") || Arguments.WatchesIngressesWithoutClass)
            names.Add(IngressClassSelector.NoClassName);
        return names;
    }
}
