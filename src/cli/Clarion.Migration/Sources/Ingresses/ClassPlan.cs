using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Model.Legacy.Migration;
using Clarion.Schemas;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>
/// Collects the settings of the IngressClass that replaces one old controller. It is a second class with a new name,
/// because <c>spec.controller</c> is immutable, and the old controller stops serving a class that is deleted.
/// </summary>
/// <param name="name">The name of the new class and of its policy.</param>
/// <param name="oldNames">The classes that the old controller serves.</param>
internal sealed class ClassPlan(string name, IReadOnlyList<string> oldNames)
{
    public string Name => name;

    public IReadOnlyList<string> OldNames => oldNames;

    /// <summary>The old controller, or null if its settings are unknown.</summary>
    public NginxInstallation? Installation { get; init; }

    /// <summary>The class of Clarion that already serves the Ingresses, or null. It is never overwritten.</summary>
    public IngressClass? Existing { get; init; }

    public ClassPolicy? Policy { get; set; }

    /// <summary>Holds the old controller's unconverted settings until the outages are known, or is null.</summary>
    public ConfigJudge? ConfigJudge { get; set; }

    public List<IngressCandidate> Ingresses { get; } = [];

    /// <summary>
    /// The reports on the old controller and its ConfigMap, or on the old class. The last one gets the output. A class
    /// that a tenant may have invented has none, so that an Ingress alone never produces output.
    /// </summary>
    public List<ObjectReport> Reports { get; } = [];

    /// <summary>The Services of the old controller through which the class serves after the cutover.</summary>
    public List<ControllerService> KeptServices { get; } = [];

    /// <summary>The TCP and UDP ports. Like the sites, they are withheld if an access control may be lost.</summary>
    public List<ClassPort> Ports { get; } = [];

    public Dictionary<string, string> Annotations { get; } = new(StringComparer.Ordinal);

    public bool IsNginx => Annotations.ContainsKey(IngressClassAnnotations.NginxCompatible);

    public bool HasDefaultCertificate => FinalAnnotations.ContainsKey(IngressClassAnnotations.DefaultCertificate);

    public bool IgnoresPassthrough =>
        FinalAnnotations.GetValueOrDefault(IngressClassAnnotations.SslPassthrough) == "false";

    /// <summary>The reports on the network and mesh policies that may protect all sites of the controller.</summary>
    public List<ObjectReport> PodPolicies { get; } = [];

    private bool MayLoseGlobalAccessControl => Reports.Concat(PodPolicies).Any(report => report.MayLoseAccessControl);

    public bool HasNginxBehavior => oldNames[0] == IngressClassSelector.NginxClassName
        || FinalAnnotations.GetValueOrDefault(IngressClassAnnotations.NginxCompatible) == "true";

    private IReadOnlyDictionary<string, string> FinalAnnotations =>
        Existing is null ? Annotations : Existing.Metadata.Annotations ?? ImmutableDictionary<string, string>.Empty;

    /// <summary>Whether serving the old classes could admit a client that the old controller rejects.</summary>
    private bool MayOpenSites => Installation is null
        || MayLoseGlobalAccessControl
        || Ingresses.Exists(ingress => ingress.Report.MayLoseAccessControl);

    /// <summary>Returns the class as it will be after the migration, without its policy.</summary>
    public IngressClass CreateFinalClass() => new()
    {
        Metadata = new ObjectMeta
        {
            Name = Existing?.Metadata.Name ?? name,
            Annotations = new Dictionary<string, string>(FinalAnnotations)
            {
                [IngressClassAnnotations.NginxCompatible] = HasNginxBehavior ? "true" : "false",
            },
        },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };

    /// <summary>
    /// Lists the likely login servers in a new class, unless that is a consent between tenants. The input does not
    /// show where DNS leads, so each one needs a review before the class serves.
    /// </summary>
    /// <param name="plans">The plans for all classes.</param>
    /// <returns>Whether the annotation was written.</returns>
    public bool ListAuthServices(
        IEnumerable<IngressCandidate> candidates, IngressResults results, List<ClassPlan> plans, bool hasMultiTenancy)
    {
        const string Annotation = IngressClassAnnotations.AuthServices;
        var canChangeClass = Existing is null && Reports.Count > 0 && !hasMultiTenancy;
        var isWritten = false;
        foreach (var candidate in candidates)
        {
            if (results.Served[candidate.Key].UnlistedAuthService is not { } service)
                continue;
            // A wildcard alone is weak evidence, and an ordinary application could admit every client.
            var host = candidate.Settings.ExternalAuth!.Url.Host;
            var hasExactHost = plans.SelectMany(plan => plan.Ingresses).Any(other => other.Serves(host, service));
            var canWrite = canChangeClass && (hasExactHost || NginxRequestSettings.IsLoginServerName(service.Name));
            var place = $"the annotation {Annotation} of IngressClass {Existing?.Metadata.Name ?? name}";
            candidate.Report.Lose($"metadata.annotations[{IngressAnnotationPrefixes.Nginx}auth-url]",
                $"Service {service} may be the authorization server {host}.",
                canWrite
                    ? $"If it is not, remove it from {place} in the output, because it could admit every client."
                    : $"If it is, add {service} to {place} (ingress.authServices for the chart's class).",
                LossImpact.NotChecked);
            if (!canWrite)
                continue;
            var listed = Annotations.GetValueOrDefault(Annotation)?.Split(',') ?? [];
            Annotations[Annotation] = string.Join(',', listed.Union([$"{service}"]));
            isWritten = true;
        }

        return isWritten;
    }

    /// <summary>Adds the class to the output. Call this method after all losses have been reported.</summary>
    public void Complete(MigrationContext context)
    {
        if (Reports is not [.., var report])
            return;
        report.HelmValues["ingress.enabled"] = true;
        var servesOldClasses = Existing is not null || (!MayOpenSites && context.Input.UnreadKinds.Count == 0);
        if (Existing is null)
        {
            // The class rejects all requests until its policy exists, so it can be applied first.
            AddClass(report, servesOldClasses);
            AddPolicy(report);
        }
        else
        {
            ComparePolicy(context, Existing, report);
            CompareAnnotations(Existing, report);
        }

        var own = BuildOwnService(context.GatewayNamespace);
        if (KeptServices is [] or [{ Type: "LoadBalancer" }, ..] && !context.HasService(own.Metadata.Key))
            report.NewServices.Add(own);
        var pending = KeptServices.Where(service => service.Item?.IsCutOver != true)
            .Select(service => service.Key).ToList();
        var hasOnlyHostPorts = Installation is { UsesHostPorts: true } && KeptServices.Count == 0;
        if (servesOldClasses && (pending.Count > 0 || hasOnlyHostPorts))
        {
            var isLoadBalancer = hasOnlyHostPorts || KeptServices[0].Type == "LoadBalancer";
            report.Cutover = new Cutover(Existing?.Metadata.Name ?? name, own.Metadata.Key, pending, isLoadBalancer);
        }
    }

    /// <summary>Returns the Service that the class has before the cutover.</summary>
    private Service BuildOwnService(string ns)
    {
        var loadBalancerClass = KeptServices.FirstOrDefault()?.Spec.GetString("loadBalancerClass");
        var kept = new Service
        {
            Spec = new ServiceSpec { Type = "LoadBalancer", LoadBalancerClass = loadBalancerClass },
        };
        return new IngressClassService(CreateFinalClass(), ns, _ => kept).BuildService();
    }

    private void AddPolicy(ObjectReport report)
    {
        if (Policy is null)
            return;
        foreach (var grant in Policy.CreateGrants())
        {
            report.Output.Add(new MigratedObject(grant, []));
            report.Notes.Add("The ReferenceGrant in the output requires the Gateway API CRDs.");
        }

        report.Output.Add(new MigratedObject(Policy.ToJson(), []));
    }

    private void AddClass(ObjectReport report, bool servesOldClasses)
    {
        var annotations = new JsonObject();
        foreach (var (key, value) in Annotations)
            annotations[key] = value;
        var served = string.Join(',', oldNames);
        var ports = string.Join(", ", Ports);
        List<string> comments = [];
        if (!servesOldClasses)
        {
            comments.Add($"IngressClass {name} serves nothing yet, because an access control is lost or was not "
                + $"checked. Resolve that, and add the annotation {IngressClassAnnotations.ServeClasses}: {served}");
            if (Ports.Count > 0)
                comments.Add($"Then also add the annotation {IngressClassAnnotations.Ports}: {ports}");
        }
        else
        {
            annotations[IngressClassAnnotations.ServeClasses] = served;
            annotations.SetCopy(IngressClassAnnotations.Ports, Ports.Count > 0 ? ports : null);
        }

        if (KeptServices.Count == 0)
        {
            annotations[IngressClassAnnotations.WriteNginxStatus] = "false";
            comments.Add($"IngressClass {name} gets a new IP. To publish it in the status of the Ingresses, stop the "
                + $"old controller, and remove the annotation {IngressClassAnnotations.WriteNginxStatus}.");
        }

        var spec = new JsonObject { ["controller"] = ControllerNames.Ingress };
        if (Policy is not null)
        {
            spec["parameters"] = new JsonObject
            {
                ["apiGroup"] = Kinds.TrafficPolicy.Group,
                ["kind"] = Kinds.TrafficPolicy.Kind,
                ["scope"] = "Namespace",
                ["namespace"] = Policy.Key.Namespace,
                ["name"] = name,
            };
        }

        var json = new JsonObject
        {
            ["apiVersion"] = Kinds.IngressClass.ApiVersion,
            ["kind"] = Kinds.IngressClass.Kind,
            ["metadata"] = new JsonObject { ["name"] = name, ["annotations"] = annotations },
            ["spec"] = spec,
        };
        report.Output.Add(new MigratedObject(json, [.. comments]));
        report.Notes.AddRange(comments);
    }

    /// <summary>Keeps a policy that is in use, because the operator may have added access controls to it.</summary>
    private void ComparePolicy(MigrationContext context, IngressClass existing, ObjectReport report)
    {
        if (Policy is null)
            return;
        var key = new ObjectKey(existing.Spec.Parameters?.Namespace ?? "", existing.Spec.Parameters?.Name ?? "");
        var current = context.Find(ClassPolicy.Resource)
            .FirstOrDefault(item => item.Namespace == key.Namespace && item.Name == key.Name);
        if (current is not null && Contains(current.Spec, Policy.Spec))
        {
            report.IsAlreadyConverted = true;
        }
        else if (key == Policy.Key)
        {
            report.Lose("", $"TrafficPolicy {key} is in use, and may differ from the converted settings.",
                $"Check its fields {string.Join(", ", Policy.Spec.Select(entry => entry.Key))}.",
                LossImpact.NotChecked);
        }
        else
        {
            AddPolicy(report);
            report.Lose("", $"{Describe(existing)}, but without the converted policy {Policy.Key}.",
                "Apply the policy, and name it in spec.parameters (ingress.defaultPolicy for the chart's class).",
                LossImpact.AccessControl);
        }
    }

    /// <summary>Returns whether a value has all expected fields. At any depth, it may have more.</summary>
    private static bool Contains(JsonNode? actual, JsonNode? expected) => expected is JsonObject fields
        ? actual is JsonObject parent && fields.All(entry => Contains(parent[entry.Key], entry.Value))
        : actual?.ToJsonString() == expected?.ToJsonString() || JsonNode.DeepEquals(actual, expected);

    private string Describe(IngressClass existing) =>
        $"IngressClass {existing.Metadata.Name} already serves the class {oldNames[0]}";

    private void CompareAnnotations(IngressClass existing, ObjectReport report)
    {
        var subject = Describe(existing);
        if (IsNginx && !HasNginxBehavior)
        {
            report.Lose("", $"{subject}, but does not select paths as ingress-nginx does.",
                $"Set its annotation {IngressClassAnnotations.NginxCompatible} to true.", LossImpact.AccessControl);
        }

        Compare(IngressClassAnnotations.ExistingServices, LossImpact.FixedIP);
        Compare(IngressClassAnnotations.DefaultCertificate, LossImpact.Invalid);
        Compare(IngressClassAnnotations.ForceSslRedirect, LossImpact.Setting);
        Compare(IngressClassAnnotations.SslRedirect, LossImpact.Setting);
        Compare(IngressClassAnnotations.StatusAddress, LossImpact.StopsWorking);

        var listed = ClassPort.Split(FinalAnnotations.GetValueOrDefault(IngressClassAnnotations.Ports) ?? "");
        foreach (var port in Ports.ExceptBy(listed.Select(entry => ClassPort.Parse(entry).Port?.Name), GetName))
        {
            report.Lose("", $"{subject}, but does not forward port {port.Name}.",
                $"Add {port} to its annotation {IngressClassAnnotations.Ports}.", LossImpact.StopsWorking);
        }

        static string GetName(ClassPort port) => port.Name;

        void Compare(string annotation, LossImpact impact)
        {
            if (Annotations.TryGetValue(annotation, out var value)
                && existing.Metadata.Annotations?.GetValueOrDefault(annotation) != value)
            {
                report.Lose("", $"{subject}, but does not have {annotation}: {value}.",
                    "Set that annotation before you switch to Clarion.", impact);
            }
        }
    }
}
