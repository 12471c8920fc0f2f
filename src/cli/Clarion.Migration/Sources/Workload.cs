using System.Text.Json.Nodes;
using Clarion.Migration.Sources.Proxies;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration.Sources;

/// <summary>A Deployment, DaemonSet, StatefulSet or Pod that may run another product's controller.</summary>
internal sealed record Workload(InputObject Item)
{
    /// <summary>The namespace in which only the cluster operator can create objects.</summary>
    public const string SystemNamespace = "kube-system";

    private const string RbacGroup = "rbac.authorization.k8s.io";

    private static readonly SourceResource Roles = new(RbacGroup, "ClusterRole", "clusterroles", "v1");

    private static readonly SourceResource Bindings =
        new(RbacGroup, "ClusterRoleBinding", "clusterrolebindings", "v1");

    private static readonly SourceResource LocalRoles = new(RbacGroup, "Role", "roles", "v1");
    private static readonly SourceResource LocalBindings = new(RbacGroup, "RoleBinding", "rolebindings", "v1");

    private static readonly SourceResource[] Workloads =
    [
        new SourceResource("apps", "Deployment", "deployments", "v1"),
        new SourceResource("apps", "DaemonSet", "daemonsets", "v1"),
        new SourceResource("apps", "StatefulSet", "statefulsets", "v1"),
    ];

    public static IReadOnlyList<SourceResource> Resources { get; } =
        [.. Workloads, Roles, Bindings, LocalRoles, LocalBindings];

    public JsonObject? PodMetadata => Pod.GetObject("metadata");

    public JsonObject? PodSpec => Pod.GetObject("spec");

    public IEnumerable<JsonObject> Containers => PodSpec.GetArray("containers").EnumerateObjects();

    /// <summary>The name of the proxy that the workload runs or controls, or null.</summary>
    public string? Product => ProxyNames.Find(this);

    private JsonObject Pod => Item.Spec.GetObject("template") ?? Item.Json;

    /// <summary>Returns the workloads of other products' proxies, including single Pods in files.</summary>
    public static List<Workload> FindProxies(MigrationContext context) =>
    [
        .. context.Input.Objects.Where(item => item.Kind == "Pod").Select(item => new Workload(item))
            .Concat(FindAll(context)).Where(workload => workload.Product is not null),
    ];

    public static IEnumerable<Workload> FindAll(MigrationContext context) =>
        Workloads.SelectMany(context.Find).Select(item => new Workload(item));

    /// <summary>
    /// Returns whether the cluster operator has installed the workload. A tenant can copy any image, name and label,
    /// but cannot grant permissions for the whole cluster.
    /// </summary>
    /// <param name="resource">A resource that the real controller updates in all namespaces.</param>
    public bool IsTrusted(MigrationContext context, string resource)
    {
        if (!context.Input.IsCluster || Item.Namespace == SystemNamespace)
            return true;
        return GetRules(context, includesRoleBindings: false).Any(rule => Grants(rule, "resources", resource)
            && Grants(rule, "verbs", "update") && Grants(rule, "apiGroups", "", "networking.k8s.io", "discovery.k8s.io")
            && rule.GetArray("resourceNames") is not { Count: > 0 });
    }

    /// <summary>Returns whether a list in an RBAC rule has a wildcard or one of the given values.</summary>
    public static bool Grants(JsonObject rule, string field, params string[] values) =>
        rule.GetArray(field).EnumerateStrings().Any(entry => entry == "*" || values.Contains(entry));

    /// <summary>Returns the RBAC rules of the workload's service account.</summary>
    public IEnumerable<JsonObject> GetRules(MigrationContext context, bool includesRoleBindings) =>
        from binding in context.Find(Bindings).Concat(includesRoleBindings ? context.Find(LocalBindings) : [])
        where binding.Json.GetArray("subjects").EnumerateObjects().Any(subject => IsSubject(subject, binding))
        let reference = binding.Json.GetObject("roleRef")
        from role in context.Find(reference.GetString("kind") == LocalRoles.Kind ? LocalRoles : Roles)
        where role.Name == reference.GetString("name") && role.MayShareNamespace(binding)
        from rule in role.Json.GetArray("rules").EnumerateObjects()
        select rule;

    /// <summary>Returns the environment variables of a container whose values the manifest determines.</summary>
    public Dictionary<string, string> GetEnvironment(JsonObject container)
    {
        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var entry in container.GetArray("env").EnumerateObjects())
        {
            var field = entry.GetObject("valueFrom").GetObject("fieldRef").GetString("fieldPath");
            var value = field == "metadata.namespace" ? Item.Namespace : entry.GetString("value");
            if (entry.GetString("name") is { } name && value is not null)
                variables[name] = value;
        }

        return variables;
    }

    public bool IsSelectedBy(InputObject service) =>
        service is { Kind: "Service", Group: "" } && service.Namespace == Item.Namespace
        && service.Spec.GetObject("selector") is { Count: > 0 } selector && MayBeSelectedBy(service, selector);

    /// <summary>Returns whether the pods may be in an object's namespace and have all given labels.</summary>
    public bool MayBeSelectedBy(InputObject other, JsonObject? labels) => Item.MayShareNamespace(other)
        // Cilium allows a prefix such as k8s: on each key. A Service still counts after its cutover.
        && (labels ?? []).Where(label => label.Key != ExistingService.Label).All(
            label => JsonNode.DeepEquals(label.Value, PodMetadata.GetObject("labels")?[label.Key.Split(':')[^1]]));

    private bool IsSubject(JsonObject subject, InputObject binding)
    {
        var account = PodSpec.GetString("serviceAccountName") ?? "default";
        var name = subject.GetString("name");
        var ns = subject.GetString("namespace") ?? binding.Namespace;
        return subject.GetString("kind") switch
        {
            "ServiceAccount" => name == account && ns == Item.Namespace,
            "User" => name == $"system:serviceaccount:{Item.Namespace}:{account}",
            "Group" => name is "system:authenticated" or "system:serviceaccounts"
                || name == $"system:serviceaccounts:{Item.Namespace}",
            _ => false,
        };
    }
}
