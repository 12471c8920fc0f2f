using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController.Certificates;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Commands.Validate;

/// <summary>
/// Runs the gateway controller's <see cref="Translator"/> on manifests, and reports its diagnostics.
/// Referenced objects that are not in the files are assumed to be valid, and are listed as not checked.
/// </summary>
/// <remarks>To check another kind, add it to <see cref="ReadObjects"/>.</remarks>
internal sealed class GatewayValidator
{
    public const string DefaultClass = "clarion";

    /// <summary>The name of the stand-in Gateway. It is not a valid object name, so it cannot conflict.</summary>
    private const string StandInName = "(parent)";

    /// <summary>The parent of the routes whose parents are not in the files. It allows every route.</summary>
    private const string StandInGateway = $$$"""
        {"metadata": {"name": "{{{StandInName}}}", "namespace": "{{{StandInName}}}"},
         "spec": {"gatewayClassName": "{{{StandInName}}}", "listeners": [
          {"name": "http", "port": 1, "protocol": "HTTP", "allowedRoutes": {"namespaces": {"from": "All"} } },
          {"name": "tcp", "port": 2, "protocol": "TCP", "allowedRoutes": {"namespaces": {"from": "All"} } },
          {"name": "udp", "port": 3, "protocol": "UDP", "allowedRoutes": {"namespaces": {"from": "All"} } },
          {"name": "tls", "port": 4, "protocol": "TLS", "tls": {"mode": "Passthrough"},
           "allowedRoutes": {"namespaces": {"from": "All"} } }]} }
        """;

    private readonly List<ManifestDiagnostic> findings;
    private readonly NotCheckedList notChecked;
    private readonly GatewayManifests manifests;
    private readonly HashSet<ManifestObject> routesWithoutParent = [];
    private readonly HashSet<ManifestObject> possibleIngresses = [];

    /// <summary>Secrets and ConfigMaps are not added, because files usually have placeholders for them.</summary>
    private readonly ManifestSource source = new(isAbsent: (_, _) => false);

    private GatewayValidator(
        IReadOnlyList<ManifestObject> objects, List<ManifestDiagnostic> findings, NotCheckedList notChecked)
    {
        this.findings = findings;
        this.notChecked = notChecked;
        manifests = new GatewayManifests(objects, findings);
    }

    /// <returns>The manifests that were checked.</returns>
    public static IReadOnlySet<ManifestObject> Validate(
        IReadOnlyList<ManifestObject> objects, List<ManifestDiagnostic> findings, NotCheckedList notChecked)
    {
        var validator = new GatewayValidator(objects, findings, notChecked);
        validator.Run(objects);
        return validator.manifests.Checked;
    }

    private void Run(IReadOnlyList<ManifestObject> allManifests)
    {
        var objects = ReadObjects();
        if (manifests.Checked.Count == 0)
            return;
        const string DryRunHint = "use kubectl apply --dry-run=server";
        if (manifests.Checked.Any(manifest => manifest.Group == Kinds.Gateway.Group))
            notChecked.Add("Gateway API", $"unknown fields and the rules of the CRDs; {DryRunHint}");
        if (manifests.Checked.Any(manifest => manifest.Group == Kinds.Ingress.Group))
            notChecked.Add("Ingress API", $"unknown fields and the rules of the API server; {DryRunHint}");
        var sharesGateway = objects.Routes.Any(entry => entry.Route.ParentRefs.Any(
            parent => parent.Namespace is { } ns && ns != entry.Route.Metadata.Namespace));
        if (sharesGateway || objects.Ingress.Ingresses.Any())
            notChecked.Add("Helm value multiTenancy", "the assigned domains and consents, if it is on");
        if (Translate(objects) is not { } result)
            return;
        var missingGrants = GetDiagnostics(result).Where(entry => AssumedGrants.IsMissing(entry.Diagnostic)).ToList();
        if (missingGrants.Count > 0)
        {
            var grants = missingGrants.Select(entry => AssumedGrants.Create(entry.Manifest.Group, entry.Diagnostic));
            result = Translate(objects with { ReferenceGrants = [.. objects.ReferenceGrants, .. grants] }) ?? result;
        }

        ListUncheckedIngresses(objects, result);
        // The translator reads the rules of a route only if the route is attached.
        var ruleErrors =
            from entry in objects.Routes
            let key = entry.Route.Metadata.Key
            where result.Routes.ContainsKey(new ResourceId(entry.Kind, key))
            from error in Translator.ValidateRules(entry.Kind, entry.Route)
            select (manifests.Find(entry.Kind, key)!, error);
        var signIns = new SignInValidator(manifests, objects, result, notChecked);
        foreach (var (manifest, diagnostic) in GetDiagnostics(result).Union(ruleErrors).Union(missingGrants))
        {
            if (signIns.Judge(manifest, diagnostic) is { } judged)
                Report(manifest, judged, hasGrants: objects.ReferenceGrants.Any());
        }

        findings.AddRange(signIns.ValidateProviders(allManifests));
        ListUncheckedReferences(objects, result);
    }

    /// <returns>The result, or null after an error.</returns>
    private TranslationResult? Translate(GatewayObjects objects)
    {
        try
        {
            return Translator.Translate(objects);
        }
        catch (Exception exception) when (exception is NullReferenceException or ArgumentException)
        {
            // The translator expects objects that conform to the CRDs, whose schemas are not available here.
            findings.Add(ManifestDiagnostic.CreateFileError(
                manifests.Checked.First().File, 1, $"cannot translate the objects ({exception.Message})",
                "Run kubectl apply --dry-run=server to find a missing required field."));
            return null;
        }
    }

    private GatewayObjects ReadObjects()
    {
        source.Add(Kinds.Service, manifests.Read(Kinds.Service));
        source.Add(Kinds.Namespace, manifests.Read(Kinds.Namespace));
        var classes = manifests.Read(Kinds.GatewayClass);
        classes.Add(CreateClass(StandInName));
        if (!classes.Exists(item => item.Metadata.Name == DefaultClass))
            classes.Add(CreateClass(DefaultClass));

        var ingressClasses = IngressManifests.ReadClasses(manifests, DefaultClass);
        source.Add(Kinds.IngressClass, ingressClasses);
        source.Add(Kinds.Ingress, manifests.Read(Kinds.Ingress));
        source.Add(Kinds.TrafficPolicy, PolicyManifests.Read(manifests, classes, ingressClasses, notChecked));
        source.Add(Kinds.GatewayClass, classes);
        source.Add(Kinds.Gateway, manifests.Read(Kinds.Gateway));
        source.Add(Kinds.Gateway, JsonSerializer.Deserialize(StandInGateway, Kinds.Gateway.Json)!);
        // ListenerSets are read before the routes, which can have them as parents.
        source.Add(Kinds.ListenerSet, manifests.Read(Kinds.ListenerSet));
        source.Add(Kinds.HttpRoute, manifests.Read(Kinds.HttpRoute, ReplaceMissingParents));
        source.Add(Kinds.GrpcRoute, manifests.Read(Kinds.GrpcRoute, ReplaceMissingParents));
        foreach (var kind in new[] { Kinds.TlsRoute, Kinds.TcpRoute, Kinds.UdpRoute })
            source.Add(kind, manifests.Read(kind, ReplaceMissingParents));
        source.Add(Kinds.BackendTlsPolicy, manifests.Read(Kinds.BackendTlsPolicy));
        source.Add(Kinds.ReferenceGrant, manifests.Read(Kinds.ReferenceGrant));
        foreach (var kind in ForeignPolicyKind.All)
            source.Add(kind.Resource, manifests.ReadForeign(kind.Resource));

        // The operator configures these settings.
        return source.Load(CertificateReader.Parser, IngressManifests.PossibleClass) with
        {
            AllowsExternalNames = true,
            AllowsControlPlaneBackends = true,
        };
    }

    private IEnumerable<(ManifestObject Manifest, Diagnostic Diagnostic)> GetDiagnostics(TranslationResult result) =>
        from entry in manifests.All
        from diagnostic in result.GetDiagnostics(entry.Manifest.Kind, entry.Key)
        select (entry.Manifest, diagnostic);

    private void ListUncheckedIngresses(GatewayObjects objects, TranslationResult result)
    {
        var selector = new IngressClassSelector(objects.Ingress.Classes);
        foreach (var ingress in objects.Ingress.Ingresses)
        {
            var key = ingress.Metadata.Key;
            var manifest = manifests.Find(IngressNames.Kind, key)!;
            if (!result.Ingresses.Served.TryGetValue(key, out var served))
            {
                var className = selector.GetRequestedName(ingress);
                notChecked.Add(IngressNames.Kind, className is null ? $"{key}" : $"{key} of class \"{className}\"");
                continue;
            }

            if (served.ClassName == IngressManifests.PossibleClass)
            {
                possibleIngresses.Add(manifest);
                notChecked.Add("Class of Ingress", key.ToString());
            }
        }
    }

    private void Report(ManifestObject manifest, Diagnostic diagnostic, bool hasGrants)
    {
        if (IsIrrelevant(manifest, diagnostic))
            return;
        if (FindMissingInput(manifest, diagnostic, hasGrants) is var (kind, name))
        {
            notChecked.Add(kind, name);
            return;
        }

        // The Gateway or class may belong to another controller, and the cluster may have more ReferenceGrants.
        var isUncertain = routesWithoutParent.Contains(manifest) || possibleIngresses.Contains(manifest)
            || AssumedGrants.IsMissing(diagnostic);
        findings.Add(manifest.Locate(diagnostic with
        {
            Severity = isUncertain ? DiagnosticSeverity.Warning : diagnostic.Severity,
            Field = diagnostic.Field.Length == 0 ? "spec" : diagnostic.Field,
        }));
    }

    private bool IsIrrelevant(ManifestObject manifest, Diagnostic diagnostic) => diagnostic.Code switch
    {
        // Addresses and proxies exist only in a cluster.
        nameof(RoutingReason.AddressNotAssigned) or nameof(RoutingReason.AddressNotUsable)
            or nameof(RoutingReason.NoResources) => true,
        // These problems can result from the stand-in Gateway.
        nameof(RoutingReason.RouteShadowed) or nameof(RoutingReason.NoMatchingListenerHostname)
            or nameof(RoutingReason.ProtectedPathHidden) => routesWithoutParent.Contains(manifest),
        // The diagnostics of the policy have the cause.
        nameof(RoutingReason.PolicyNotEnforceable) => diagnostic.Related.Kind == Kinds.TrafficPolicy.Kind,
        // On an Ingress, a warning names each acknowledged annotation.
        nameof(RoutingReason.SettingAcknowledged) => manifest.Kind != Kinds.Ingress.Kind,
        _ => false,
    };

    /// <summary>Returns the input outside the files that could resolve a problem, or null if there is none.</summary>
    private (string Kind, string Name)? FindMissingInput(ManifestObject manifest, Diagnostic diagnostic, bool hasGrants)
    {
        var related = diagnostic.Related;
        if (AssumedGrants.IsMissing(diagnostic))
            return hasGrants ? null : (related.Kind, $"for {manifest.Title}");
        if (manifest.Kind == Kinds.TrafficPolicy.Kind && !related.IsEmpty
            && diagnostic.Code == nameof(RoutingReason.TargetNotFound))
            return ("Policy target", $"{related.Kind} {related.Namespace}/{related.Name}");
        if (related.Kind == Kinds.Service.Kind
            && source.Assumed.Contains((related.Kind, new ObjectKey(related.Namespace, related.Name))))
            return ("Service port", $"for {manifest.Title}");
        if (diagnostic.Code is nameof(RoutingReason.NotAllowedByListeners) or nameof(RoutingReason.NotAllowed)
            && (source.Assumed.Contains((Kinds.Namespace.Kind, new ObjectKey("", diagnostic.Subject.Namespace)))
                || HasUnknownNamespace(manifest)))
            return ("Namespace", $"of {manifest.Title}");
        return IngressManifests.FindMissingInput(diagnostic) is { } input ? (input, $"for {manifest.Title}") : null;
    }

    /// <summary>Returns whether a route's namespace is chosen later and could be the one that it refers to.</summary>
    private static bool HasUnknownNamespace(ManifestObject manifest) => manifest.Namespace.Length == 0
        && manifest.Json.GetObject("spec").GetArray("parentRefs").EnumerateObjects()
            .Any(parent => parent["namespace"] is not null);

    /// <summary>Attaches a route to the stand-in Gateway if none of its parents is in the files.</summary>
    private void ReplaceMissingParents(ManifestObject manifest, JsonObject route)
    {
        var hasParent = false;
        var parents = route.GetObject("spec").GetArray("parentRefs").EnumerateObjects().ToList();
        foreach (var parent in parents)
        {
            var kind = parent.GetString("kind") ?? "Gateway";
            var ns = parent.GetString("namespace") ?? route.GetObject("metadata").GetString("namespace") ?? "";
            var key = new ObjectKey(ns, parent.GetString("name") ?? "");
            if (manifests.Find(kind, key) is null)
                notChecked.Add(kind, key.ToString());
            else
                hasParent = true;
        }

        if (hasParent || parents.Count == 0)
            return;
        routesWithoutParent.Add(manifest);
        route["spec"]!["parentRefs"] =
            new JsonArray(new JsonObject { ["name"] = StandInName, ["namespace"] = StandInName });
    }

    private void ListUncheckedReferences(GatewayObjects objects, TranslationResult result)
    {
        // The translator also looks up the Gateways' own Services.
        var backends = result.Snapshot.Endpoints.Keys.Select(name => BackendId.Parse(name).Service).ToHashSet();
        foreach (var (kind, key) in source.Assumed)
        {
            var isUsed = kind == Kinds.Service.Kind
                ? backends.Contains(key.ToObjectId(kind))
                : kind != Kinds.Namespace.Kind;
            if (isUsed && key != IngressManifests.AssumedCertificate)
                notChecked.Add(kind, $"{key}");
        }

        if (backends.Contains(new ObjectId("Service", "default", "kubernetes")))
            notChecked.Add("Helm value gateway.allowControlPlaneBackends", "required for Service default/kubernetes");

        const string Consent = "Helm value gateway.allowExternalNames";
        foreach (var endpoint in result.Snapshot.Endpoints.Values.Select(ExternalEndpoint.Find))
        {
            if (endpoint is not null)
                notChecked.Add(Consent, $"required for {endpoint.Host} (in an Ingress, only with multi-tenancy)");
        }

        var urls = result.Snapshot.Policies.Values
            .Select(policy => policy.Jwt?.JwksUrl ?? policy.IdentityProvider?.Issuer);
        foreach (var url in urls.OfType<string>().Where(url => url.Length > 0))
            notChecked.Add(Consent, $"required if {new Uri(url).Host} is private and multi-tenancy is on");

        foreach (var gateway in objects.Gateways.Where(gateway => !result.Gateways.ContainsKey(gateway.Metadata.Key)))
            notChecked.Add("Gateway", $"{gateway.Metadata.Key} of class \"{gateway.Spec.GatewayClassName}\"");
        foreach (var (kind, route) in objects.Routes)
        {
            if (!result.Routes.ContainsKey(new ResourceId(kind, route.Metadata.Key)))
                notChecked.Add(kind, route.Metadata.Key.ToString());
        }

        foreach (var set in objects.ListenerSets.Where(set => !result.ListenerSets.ContainsKey(set.Metadata.Key)))
            notChecked.Add("ListenerSet", set.Metadata.Key.ToString());
        foreach (var (key, _) in result.Policies.Where(policy => policy.Value.Ancestors is not { Count: > 0 }))
            notChecked.Add("BackendTLSPolicy", key.ToString());
        foreach (var (key, _) in result.TrafficPolicies.Where(policy => PolicyManifests.HasNoTarget(policy.Value)))
            notChecked.Add("Policy target", $"the class that names {key}, which has no targetRefs");
    }

    private static GatewayClass CreateClass(string name) => new()
    {
        Metadata = new ObjectMeta { Name = name },
        Spec = new GatewayClassSpec(ControllerNames.Gateway),
    };
}
