using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Model.Ingresses;
using Clarion.Model.Legacy.Migration;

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

    /// <summary>Whether a tenant may have invented the old class, so that it must not get a class and an IP.</summary>
    public bool IsUnconfirmed { get; set; }

    public List<IngressCandidate> Ingresses { get; } = [];

    /// <summary>The reports on the old controller and its ConfigMap. The last one has the policy.</summary>
    public List<ObjectReport> Reports { get; } = [];

    public Dictionary<string, string> Annotations { get; } = new(StringComparer.Ordinal);

    public bool IsNginx => Annotations.ContainsKey(IngressClassAnnotations.NginxCompatible);

    public bool MayLoseGlobalAccessControl => Reports.SelectMany(report => report.Lost)
        .Any(loss => loss.Impact is LossImpact.AccessControl or LossImpact.NotChecked);

    private bool HasNginxBehavior => oldNames[0] == IngressClassSelector.NginxClassName
        || FinalAnnotations.GetValueOrDefault(IngressClassAnnotations.NginxCompatible) == "true";

    private IReadOnlyDictionary<string, string> FinalAnnotations =>
        Existing is null ? Annotations : Existing.Metadata.Annotations ?? ImmutableDictionary<string, string>.Empty;

    private bool HasPolicy => Reports.SelectMany(report => report.Output)
        .Any(output => new InputObject(output.Json).Kind == Kinds.TrafficPolicy.Kind);

    /// <summary>Whether serving the old classes could admit a client that the old controller rejects.</summary>
    private bool MayOpenSites => Installation is null
        || MayLoseGlobalAccessControl
        || Ingresses.SelectMany(ingress => ingress.Report.Lost).Any(
            loss => loss is { Impact: LossImpact.AccessControl, Diagnostic.Effect: not DiagnosticEffect.FailsClosed });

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

    /// <summary>Adds the class to the output. Call this method after all losses have been reported.</summary>
    public void Complete()
    {
        var report = Reports.Count > 0 ? Reports[^1] : Ingresses[0].Report;
        report.HelmValues["ingress.enabled"] = true;
        if (Existing is null && !IsUnconfirmed)
            AddClass(report);
        else if (Existing is not null && Installation is not null)
            CompareWith(Existing, report);
    }

    private void AddClass(ObjectReport report)
    {
        var annotations = new JsonObject { [IngressClassAnnotations.SideBySide] = "true" };
        foreach (var (key, value) in Annotations)
            annotations[key] = value;
        var served = string.Join(',', oldNames);
        List<string> comments = [];
        if (MayOpenSites)
        {
            comments.Add($"IngressClass {name} serves nothing yet, because an access control is lost or was not "
                + $"checked. Resolve that, and add the annotation {IngressClassAnnotations.ServeClasses}: {served}");
        }
        else
        {
            annotations[IngressClassAnnotations.ServeClasses] = served;
        }

        comments.Add($"IngressClass {name} runs next to the old controller. To complete the migration, delete the old "
            + $"Service, and remove the annotation {IngressClassAnnotations.SideBySide}.");
        var spec = new JsonObject { ["controller"] = ControllerNames.Ingress };
        if (HasPolicy)
        {
            spec["parameters"] = new JsonObject
            {
                ["apiGroup"] = Kinds.TrafficPolicy.Group,
                ["kind"] = Kinds.TrafficPolicy.Kind,
                ["scope"] = "Namespace",
                ["namespace"] = IngressSimulation.ComponentNamespace,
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

        // The class rejects all requests until its policy exists, so it can be applied first.
        report.Output.Insert(0, new MigratedObject(json, [.. comments]));
        report.Notes.AddRange(comments);
    }

    private void CompareWith(IngressClass existing, ObjectReport report)
    {
        var subject = $"IngressClass {existing.Metadata.Name} already serves the class {oldNames[0]}";
        var policy = $"{IngressSimulation.ComponentNamespace}/{name}";
        if (HasPolicy && $"{existing.Spec.Parameters?.Namespace}/{existing.Spec.Parameters?.Name}" != policy)
        {
            report.Lose("", $"{subject}, but without the converted policy {policy}.",
                "Apply the policy, and name it in spec.parameters or the Helm value ingress.defaultPolicy.",
                LossImpact.AccessControl);
        }

        if (!HasNginxBehavior)
        {
            report.Lose("", $"{subject}, but does not select paths as ingress-nginx does.",
                $"Set its annotation {IngressClassAnnotations.NginxCompatible} to true.", LossImpact.AccessControl);
        }

        Compare(IngressClassAnnotations.LoadBalancerIPs, "ingress.service.loadBalancerIPs", LossImpact.FixedIP);
        Compare(IngressClassAnnotations.DefaultCertificate, "ingress.defaultCertificate", LossImpact.Invalid);

        void Compare(string annotation, string helmValue, LossImpact impact)
        {
            if (Annotations.TryGetValue(annotation, out var value)
                && existing.Metadata.Annotations?.GetValueOrDefault(annotation) != value)
            {
                report.Lose("", $"{subject}, but does not have {annotation}: {value}.",
                    $"Set that annotation or the Helm value {helmValue} when you switch to Clarion.", impact);
            }
        }
    }
}
