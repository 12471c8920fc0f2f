using System.Text.Json.Nodes;
using Clarion.Migration.Sources;
using Clarion.Schemas;
using Clarion.Translation.Inputs;

namespace Clarion.Migration;

/// <summary>
/// Selects the unknown resources of a cluster that matter: those that the old proxy or load balancer may read.
/// </summary>
public sealed class UnknownResourceFilter
{
    private static readonly string[] LoadBalancerImages = ["metallb/", "metallb-", "kube-vip", "cilium/", "purelb"];

    private readonly List<JsonObject> readRules = [];

    /// <param name="input">The objects of <see cref="Migrator.Resources"/>, which include workloads and roles.</param>
    public UnknownResourceFilter(MigrationInput input)
    {
        var context = new MigrationContext(input);
        var workloads = Workload.FindAll(context)
            .Where(workload => workload.Item.Namespace != context.GatewayNamespace);
        foreach (var workload in workloads)
        {
            var rules = workload.GetRules(context, includesRoleBindings: true).ToList();
            if (workload.Product is not null || IsLoadBalancer(workload) || rules.Exists(WritesSiteStatus))
                readRules.AddRange(rules.Where(rule => Workload.Grants(rule, "verbs", "get", "list", "watch")));
        }
    }

    public bool IncludesGroup(string group) => !HarmlessResources.ContainsGroup(group)
        && (HasForeignPolicies(group) || readRules.Exists(rule => Workload.Grants(rule, "apiGroups", group)));

    public bool Includes(SourceResource resource)
    {
        var isKnown = HarmlessResources.Contains(resource.Group, resource.Kind)
            || Migrator.Resources.Any(known => known.Group == resource.Group && known.Kind == resource.Kind);
        var isReadable = readRules.Exists(rule => Workload.Grants(rule, "apiGroups", resource.Group)
            && Workload.Grants(rule, "resources", resource.Plural));
        return !isKnown && (isReadable || HasForeignPolicies(resource.Group));
    }

    /// <summary>Returns whether a group has policies because of which the gateway controller fails closed.</summary>
    private static bool HasForeignPolicies(string group) =>
        ForeignPolicyKind.All.Any(kind => kind.Resource.Group == group);

    private static bool IsLoadBalancer(Workload workload) => workload.Containers.Any(container =>
        LoadBalancerImages.Any(name => $"{container["image"]}".Contains(name, StringComparison.Ordinal)));

    /// <summary>Recognizes a proxy of any name. A wildcard does not count, because GitOps tools have one.</summary>
    private static bool WritesSiteStatus(JsonObject rule) => Workload.Grants(rule, "verbs", "update", "patch")
        && rule.GetArray("resources").EnumerateStrings().Any(name => name is "ingresses/status" or "gateways/status");
}
