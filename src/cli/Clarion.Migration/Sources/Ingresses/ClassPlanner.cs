using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Determines the controller that serves each Ingress, and plans one class for each controller.</summary>
internal sealed class ClassPlanner
{
    private const string ClassField = "spec.ingressClassName";

    /// <summary>The usual classes of controllers that publish sites through a VPN, a tunnel or a cloud.</summary>
    private static readonly string[] HostedClasses =
        ["tailscale", "cloudflare-tunnel", "ngrok", "alb", "gce", "gce-internal", "azure-application-gateway"];

    private readonly MigrationContext context;
    private readonly IngressSimulation simulation;
    private readonly List<IngressClass> classes;
    private readonly IngressClassSelector selector;
    private readonly List<ClassPlan> plans = [];

    public ClassPlanner(MigrationContext context, IngressSimulation simulation)
    {
        this.context = context;
        this.simulation = simulation;
        classes = [.. IngressSimulation.ReadAll(context, Kinds.IngressClass).DistinctBy(entry => entry.Metadata.Name)];
        selector = new IngressClassSelector(classes);
    }

    /// <summary>Returns the plans. Each Ingress is in at most one of them.</summary>
    public List<ClassPlan> Plan(IEnumerable<NginxInstallation> installations, List<IngressCandidate> ingresses)
    {
        foreach (var installation in installations)
            AddPlan(installation.GetClassNames(classes), installation);
        var nginxPlans = plans.ToList();
        foreach (var sameClass in ingresses.GroupBy(GetClassName).ToList())
        {
            if (nginxPlans.Find(plan => plan.OldNames.Contains(sameClass.Key)) is { } owner)
                owner.Ingresses.AddRange(sameClass);
            else
                PlanOtherClass(sameClass.Key, [.. sameClass]);
        }

        foreach (var plan in nginxPlans)
        {
            IgnorePassthrough(plan, plan.Installation!);
            ConvertInstallation(plan, plan.Installation!);
            ReportAmbiguity(plan, plan.Installation!);
            plan.Ingresses.ForEach(ingress => CheckArguments(ingress, plan.Installation!.Arguments));
            var served = plan.Ingresses.Select(ingress => ingress.Report);
            ReportLegacyClass(plan, ingresses.ExceptBy(served, ingress => ingress.Report));
        }

        NginxLogKeys.Reconcile([.. nginxPlans.Select(plan => plan.Reports[^1])]);
        new OtherControllers(context).Convert(
            plans.FindAll(plan => plan is { Installation: null, Reports.Count: > 0 }));
        var kept = plans.SelectMany(plan => plan.KeptServices).Select(service => service.Key).ToHashSet();
        foreach (var ingress in plans.SelectMany(plan => plan.Ingresses))
            ReportChainedProxies(ingress.Report, kept);
        return plans;
    }

    /// <summary>Reports the backends that work during the verification, but not after the cutover.</summary>
    private void ReportChainedProxies(ObjectReport ingress, HashSet<ObjectKey> keptServices)
    {
        var backends = FlatField.FindAll(context, ingress.Input).Where(field => field.PathEndsWith(".service.name"));
        foreach (var backend in backends)
        {
            var service = new ObjectKey(ingress.Input.Namespace, backend.Value);
            if (!keptServices.Contains(service))
                continue;
            ingress.Lose(backend.Path, $"Service {service} cannot be a backend once it leads to Clarion's proxies.",
                "Reference the application's Service.", LossImpact.StopsWorking);
        }
    }

    /// <summary>Reports the Ingresses of other classes that a controller serves through --ingress-class.</summary>
    private static void ReportLegacyClass(ClassPlan plan, IEnumerable<IngressCandidate> others)
    {
        var name = plan.Installation!.Arguments.LegacyClass;
        foreach (var ingress in others.Where(ingress => ingress.LegacyClass == name))
        {
            ingress.Report.LoseUnprotective(ClassField,
                $"The controller for {Describe(plan.OldNames[0])} also serves the annotation "
                    + $"{IngressClassSelector.LegacyAnnotation}: {name}, but IngressClass {plan.Name} does not.",
                "Replace the annotation with ingressClassName.");
        }
    }

    /// <summary>Lets a new class ignore <c>ssl-passthrough</c> if the old controller does.</summary>
    private static void IgnorePassthrough(ClassPlan plan, NginxInstallation installation)
    {
        if (installation.IsConfigComplete && !installation.Arguments.IsTrue("enable-ssl-passthrough")
            && plan.Ingresses.Exists(ingress => ingress.Settings.IsPassthrough))
            plan.Annotations[IngressClassAnnotations.SslPassthrough] = "false";
        for (var index = 0; index < plan.Ingresses.Count && plan.IgnoresPassthrough; index++)
        {
            if (plan.Ingresses[index] is not { Settings.IsPassthrough: true } ingress)
                continue;
            ingress.Report.Notes.Add("ingress-nginx ignores ssl-passthrough without --enable-ssl-passthrough, and so "
                + $"does a class with {IngressClassAnnotations.SslPassthrough}: false.");
            var annotations = ingress.Ingress.Metadata.Annotations;
            plan.Ingresses[index] =
                ingress with { Settings = NginxAnnotations.Read(ingress.Key, annotations, ignoresPassthrough: true) };
        }
    }

    private static string Describe(string className) =>
        className == IngressClassSelector.NoClassName ? "the Ingresses without a class" : $"the class \"{className}\"";

    private string GetClassName(IngressCandidate candidate)
    {
        const string NoClass = IngressClassSelector.NoClassName;
        return !candidate.NamesClass && plans.Exists(plan => plan.OldNames.Contains(NoClass))
            ? NoClass
            : selector.GetRequestedName(candidate.Ingress) ?? NoClass;
    }

    private ClassPlan AddPlan(List<string> oldNames, NginxInstallation? installation)
    {
        // A tenant can put any text in the legacy annotation.
        const int MaxLength = 40;
        var text = string.Concat(oldNames[0].ToLowerInvariant().Take(MaxLength)
            .Select(character => char.IsAsciiLetterOrDigit(character) ? character : '-')).Trim('-');
        var baseName = $"{IngressSimulation.DefaultClass}-{(text.Length > 0 ? text : "default")}";
        var existing = selector.Find(oldNames[0]);
        var name = baseName;
        for (var suffix = 2; IsTaken(name, existing); suffix++)
            name = $"{baseName}-{suffix}";
        if (existing is null && installation is null && oldNames[0] == IngressSimulation.DefaultClass)
            existing = IngressSimulation.ChartClass;
        var plan = new ClassPlan(name, oldNames) { Installation = installation, Existing = existing };
        plans.Add(plan);
        return plan;
    }

    /// <summary>Returns whether a name is in use. Earlier output that serves nothing yet can be replaced.</summary>
    private bool IsTaken(string name, IngressClass? existing) =>
        plans.Exists(plan => plan.Name == name && (plan.Installation is not null || plan.Reports.Count > 0))
        || classes.Exists(entry => entry.Metadata.Name == name && entry != existing && !IsUnusedOutput(entry));

    private static bool IsUnusedOutput(IngressClass entry) => !IngressClassSelector.GetOtherClasses(entry).Any()
        && (entry.Metadata.Annotations?.Keys ?? [])
            .Any(name => name is IngressClassAnnotations.ExistingServices or IngressClassAnnotations.WriteNginxStatus);

    private void PlanOtherClass(string name, List<IngressCandidate> ingresses)
    {
        if (HostedClasses.Contains(name) && selector.Find(name) is null)
        {
            ingresses.ForEach(ingress => ingress.Report.Lose(ClassField,
                $"The controller of class \"{name}\" publishes the site on its own network, which Clarion cannot do.",
                "Keep that controller for this Ingress.", LossImpact.NotChecked));
            return;
        }

        foreach (var ingress in ingresses.FindAll(IsUnserved))
        {
            ingress.Report.Notes.Add($"No controller serves {Describe(name)}, so the Ingress is not in use, and "
                + "Clarion does not serve it either. Correct its class, or delete it.");
            ingresses.Remove(ingress);
        }

        if (ingresses.Count == 0)
            return;
        var isDefault = name != IngressClassSelector.NoClassName && name == selector.GetRequestedName(new Ingress());
        var plan = AddPlan(isDefault ? [name, IngressClassSelector.NoClassName] : [name], installation: null);
        plan.Ingresses.AddRange(ingresses);
        var controller = classes.Find(entry => entry.Metadata.Name == name)?.Spec.Controller;
        var isF5 = controller?.StartsWith("nginx.org/", StringComparison.Ordinal) == true;
        if (!isF5 && (controller ?? name).Contains("nginx", StringComparison.Ordinal))
            plan.Annotations[IngressClassAnnotations.NginxCompatible] = "true";

        // A cluster in which Clarion serves a class that no longer exists has completed its migration.
        var isClarion = plan.Existing is { } existing && controller is null or ControllerNames.Ingress
            && (existing.Metadata.Name == name || context.Input.IsCluster);
        if (isClarion)
        {
            if (ReferenceEquals(plan.Existing, IngressSimulation.ChartClass))
                ingresses.ForEach(ingress => RequireChartClass(ingress.Report));
            return;
        }

        if (FindOldClass(name) is { } oldClass)
            plan.Reports.Add(new ObjectReport(oldClass));
        var subject = controller is null ? "the controller" : $"the controller {controller}";
        var fix = plan.IsNginx || controller is null
            ? "For ingress-nginx, run the command on the cluster, or add its Helm values or rendered manifests. For "
                + "another controller, review its settings, and run \"clarion migrate verify\"."
            : "Review its settings, and run \"clarion migrate verify\".";
        var causes = plan.Reports.Count > 0 ? plan.Reports : ingresses.ConvertAll(ingress => ingress.Report);
        causes.ForEach(cause => cause.Lose("",
            $"The installation-wide settings of {subject} for {Describe(name)} were not checked. They could include a "
                + "login, for example on an entry point.",
            fix, LossImpact.NotChecked));
    }

    /// <summary>Returns whether an Ingress names a class that does not exist, and has never got an address.</summary>
    /// <remarks>Some controllers serve the legacy annotation, or Ingresses without a class, with no class.</remarks>
    private bool IsUnserved(IngressCandidate candidate) =>
        context.Input is { IsCluster: true, UnreadKinds.Count: 0 } && classes.Count > 0
        && candidate.Ingress.Spec.IngressClassName is { } name && name != IngressSimulation.DefaultClass
        && selector.Find(name) is null && !classes.Exists(entry => entry.Metadata.Name == name)
        && candidate.Report.Input.Json.GetObject("status").GetObject("loadBalancer").GetArray("ingress")
            is not { Count: > 0 };

    /// <summary>Enables the chart's class, unless that would publish a tenant's Ingress that nothing serves.</summary>
    private void RequireChartClass(ObjectReport report)
    {
        if (context.Input.IsCluster)
        {
            report.Lose(ClassField, $"IngressClass {IngressSimulation.DefaultClass} does not exist yet.",
                "The Helm value ingress.enabled creates it. Check first that the Ingress may be published.",
                LossImpact.NotChecked);
        }
        else
        {
            report.HelmValues["ingress.enabled"] = true;
        }
    }

    /// <summary>Returns an IngressClass, or null. Files rarely contain it, so it is assumed to exist there.</summary>
    private InputObject? FindOldClass(string name)
    {
        var isValidName = name == IngressClassSelector.NoClassName
            || name.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.');
        var found = context.Input.Objects.FirstOrDefault(item => item.Kind == "IngressClass" && item.Name == name);
        if (found is not null || context.Input.IsCluster || !isValidName)
            return found;
        return new InputObject(
            new JsonObject { ["kind"] = "IngressClass", ["metadata"] = new JsonObject { ["name"] = name } });
    }

    private void ConvertInstallation(ClassPlan plan, NginxInstallation installation)
    {
        var report = installation.Report;
        plan.Reports.Add(report);
        if (installation.Item != report.Input)
            plan.Reports.Add(new ObjectReport(installation.Item));
        plan.Annotations[IngressClassAnnotations.NginxCompatible] = "true";

        var ownIngresses = plan.Ingresses.Select(ingress => ingress.Report.Input).ToHashSet();
        var objects = context.Input.Objects.Where(item => item.Kind != "Ingress" || ownIngresses.Contains(item));
        var ownContext = new MigrationContext(context.Input with { Objects = [.. objects] });

        // The operator may have deleted defaults from an existing class, so only the configured settings count there.
        var writesDefaults = installation.IsConfigComplete && plan.Existing is null;
        if (writesDefaults && AnnotationSyntax.ParseBoolean($"{installation.Config["ssl-reject-handshake"]}") != true)
            plan.Annotations[IngressClassAnnotations.DefaultCertificate] = IngressClassAnnotations.SelfSigned;
        if (!writesDefaults && plan.Existing?.Spec.Parameters is null)
        {
            report.Notes.Add("The output omits ingress-nginx's defaults for HSTS, the body limit, the timeouts and "
                + "the certificate. Only a new class for a completely read configuration gets them.");
        }

        var converter =
            new NginxConfigConverter(ownContext, simulation, installation, plan.Reports[^1], writesDefaults);
        converter.ConvertRedirect(plan);
        plan.Policy = converter.Convert(plan.Name);
        plan.ConfigJudge = new ConfigJudge(installation, plan.Reports[^1], converter.Problems);
        if (installation.Services is { } services)
        {
            new ClassServiceConverter(context, plan, report).Convert(services);
            plan.Ports.AddRange(new NginxPortConverter(installation, plan.KeptServices).Convert());
        }

        installation.Arguments.ReportDifferences(report);
        plan.PodPolicies.AddRange(context.Reports.Where(policy => policy.AppliesToProxy
            && policy.Input.MayShareNamespace(installation.ChartPod?.Item ?? report.Input)));

        if (installation.Arguments.Find("default-ssl-certificate") is { } certificate)
        {
            plan.Annotations[IngressClassAnnotations.DefaultCertificate] = certificate;
            report.Notes.Add($"Keep the default certificate {certificate} when you uninstall ingress-nginx. A "
                + "converted class references it, but the chart's class needs ingress.defaultCertificate.");
        }

        foreach (var problem in simulation.ValidateClass(plan.CreateFinalClass()))
            report.Add(new LostSetting(problem, LossImpact.Invalid));
    }

    private void ReportAmbiguity(ClassPlan plan, NginxInstallation installation)
    {
        foreach (var name in plan.OldNames)
        {
            var hasOtherController = classes.Exists(entry => entry.Metadata.Name == name
                && entry.Spec.Controller != ControllerNames.Ingress && !installation.Arguments.Selects(entry));
            if (!hasOtherController && !plans.Exists(other => other != plan && other.OldNames.Contains(name)))
                continue;
            installation.Report.Lose("",
                $"Several controllers serve {Describe(name)}, so it is unclear which settings apply.",
                "Give each controller a separate class, or check the files of one controller at a time.",
                LossImpact.NotChecked);
        }
    }

    /// <summary>Reports what ingress-nginx ignores because of its arguments, and Clarion would apply.</summary>
    private void CheckArguments(IngressCandidate candidate, NginxArguments arguments)
    {
        if (candidate.Settings.IsPassthrough && !arguments.IsTrue("enable-ssl-passthrough"))
        {
            candidate.Report.Lose($"metadata.annotations[{IngressAnnotationPrefixes.Nginx}ssl-passthrough]",
                "ingress-nginx ignores this annotation without --enable-ssl-passthrough. Clarion applies it, so "
                    + "clients would reach all paths of the backend directly.",
                "Remove the annotation.", LossImpact.AccessControl);
            if (!candidate.Settings.Backend.UsesTls)
            {
                var problem = LostSetting.Create("spec.rules",
                    "With ssl-passthrough, the cleartext backend would receive TLS.", "Remove the annotation.");
                candidate.Report.Add(LostSetting.CreateOutage(problem.Diagnostic));
            }
        }

        // The API server adds the default class only to new Ingresses, and the Ingresses in files may be new.
        var isServed = candidate switch
        {
            { Ingress.Spec.IngressClassName: { } name } =>
                !context.Input.IsCluster || classes.Exists(entry => entry.Metadata.Name == name),
            { LegacyClass: { } name } => name == arguments.LegacyClass,
            _ => !context.Input.IsCluster || arguments.WatchesIngressesWithoutClass,
        };
        if (!isServed && !context.Input.UnreadKinds.Contains(Kinds.IngressClass.Kind))
        {
            candidate.Report.Lose(ClassField,
                "ingress-nginx ignores this Ingress because it names no existing IngressClass, but Clarion would "
                    + "publish it.",
                "Set the field, or delete the Ingress.", LossImpact.AccessControl);
        }
    }
}
