using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Inspection.Findings;
using Clarion.Model.Ingresses;
using Clarion.Model.Selectors;
using Clarion.Model.Validation;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.Commands.Validate;

/// <summary>
/// Runs the gateway controller's <see cref="Translator"/> on manifests, and reports the conditions that it would set.
/// Referenced objects that are not in the files are assumed to be valid, and are listed as not checked.
/// </summary>
/// <remarks>To check another kind, add it to <see cref="ReadObjects"/> and <see cref="GetConditions"/>.</remarks>
internal sealed class GatewayValidator
{
    private const string DefaultClass = "clarion";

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

    private readonly List<ValidationFinding> findings;
    private readonly NotCheckedList notChecked;
    private readonly GatewayManifests manifests;
    private readonly HashSet<ManifestObject> routesWithoutParent = [];
    private readonly HashSet<ManifestObject> possibleIngresses = [];
    private readonly HashSet<ObjectKey> assumedServices = [];
    private readonly HashSet<string> assumedNamespaces = [];
    private readonly Lazy<Service> assumedService = new(CreateServiceWithAllPorts);

    private GatewayValidator(
        IReadOnlyList<ManifestObject> objects, List<ValidationFinding> findings, NotCheckedList notChecked)
    {
        this.findings = findings;
        this.notChecked = notChecked;
        manifests = new GatewayManifests(objects, findings);
    }

    /// <returns>The manifests that were checked.</returns>
    public static IReadOnlySet<ManifestObject> Validate(
        IReadOnlyList<ManifestObject> objects, List<ValidationFinding> findings, NotCheckedList notChecked)
    {
        var validator = new GatewayValidator(objects, findings, notChecked);
        validator.Run();
        return validator.manifests.Checked;
    }

    private void Run()
    {
        var objects = ReadObjects();
        if (manifests.Checked.Count == 0)
            return;
        const string DryRunHint = "use kubectl apply --dry-run=server";
        if (manifests.Checked.Any(manifest => manifest.Group == Kinds.Gateway.Group))
            notChecked.Add("Gateway API", $"unknown fields and the rules of the CRDs; {DryRunHint}");
        if (manifests.Checked.Any(manifest => manifest.Group == Kinds.Ingress.Group))
            notChecked.Add("Ingress API", $"unknown fields and the rules of the API server; {DryRunHint}");
        TranslationResult result;
        try
        {
            result = Translator.Translate(objects);
        }
        catch (Exception exception) when (exception is NullReferenceException or ArgumentException)
        {
            // The translator expects objects that conform to the CRDs, whose schemas are not available here.
            findings.Add(new ValidationFinding(manifests.Checked.First().File, 1, "", "", ValidationReason.Required,
                $"cannot translate the objects ({exception.Message}); run kubectl apply --dry-run=server "
                + "to find a missing required field"));
            return;
        }

        foreach (var (kind, key, conditions) in GetConditions(result))
        {
            if (manifests.Find(kind, key) is not { } manifest)
                continue;
            // Programmed depends on addresses and proxies, which exist only in a cluster.
            var problems = GatewayFindings.GetProblemConditions(conditions.Where(item => item.Type != "Programmed"));
            foreach (var condition in problems.DistinctBy(condition => condition.Message))
                Report(manifest, key, condition, objects);
        }

        ReportIngresses(objects, result);
        ListUncheckedReferences(objects, result);
    }

    private GatewayObjects ReadObjects()
    {
        var services = manifests.Read(Kinds.Service).ToDictionary(service => service.Metadata.Key);
        var namespaces = manifests.Read(Kinds.Namespace).ToLookup(item => item.Metadata.Name);
        var classes = manifests.Read(Kinds.GatewayClass);
        classes.Add(CreateClass(StandInName));
        if (!classes.Exists(item => item.Metadata.Name == DefaultClass))
            classes.Add(CreateClass(DefaultClass));

        var ingress = IngressManifests.Read(manifests, DefaultClass);
        var policies = PolicyManifests.Read(manifests, classes, ingress, notChecked);
        var gateways = manifests.Read(Kinds.Gateway);
        return GatewayObjects.Empty with
        {
            Classes = classes,
            Gateways = [.. gateways, JsonSerializer.Deserialize(StandInGateway, Kinds.Gateway.Json)!],
            // ListenerSets are read before the routes, which can have them as parents.
            ListenerSets = manifests.Read(Kinds.ListenerSet),
            HttpRoutes = manifests.Read(Kinds.HttpRoute, ReplaceMissingParents),
            GrpcRoutes = manifests.Read(Kinds.GrpcRoute, ReplaceMissingParents),
            TlsRoutes = manifests.Read(Kinds.TlsRoute, ReplaceMissingParents),
            TcpRoutes = manifests.Read(Kinds.TcpRoute, ReplaceMissingParents),
            UdpRoutes = manifests.Read(Kinds.UdpRoute, ReplaceMissingParents),
            BackendTlsPolicies = manifests.Read(Kinds.BackendTlsPolicy),
            Ingress = ingress,
            TrafficPolicies = policies,
            ReferenceGrants = manifests.Read(Kinds.ReferenceGrant),
            ForeignPolicies = manifests.ReadForeignPolicies(),
            GetNamespaceLabels = name => GetNamespaceLabels(name, namespaces[name].FirstOrDefault()),
            FindService = key => services.GetValueOrDefault(key) ?? AssumeService(key),
            FindCertificate = key => Assume("Secret", key, new TlsCertificate("", "")),
            FindCaCertificates = key => Assume("CA certificate", key, ""),
            FindSecretContent = key => Assume("Secret", key, ObjectContent.Unknown),
            FindConfigMapContent = key => Assume("ConfigMap", key, ObjectContent.Unknown),
            FindProxyPort = (_, port) => port,
            // The operator configures these two settings.
            AllowsExternalNames = true,
            Budgets = NamespaceBudgets.Unlimited,
        };
    }

    private IEnumerable<(string Kind, ObjectKey Key, IEnumerable<Condition> Conditions)> GetConditions(
        TranslationResult result)
    {
        foreach (var gatewayClass in result.Classes)
        {
            var conditions = result.CreateClassConditions(gatewayClass);
            yield return ("GatewayClass", gatewayClass.Metadata.Key, conditions);
        }

        foreach (var (key, status) in result.Gateways)
            yield return ("Gateway", key, Combine(status.Conditions, status.Listeners));
        foreach (var (key, status) in result.ListenerSets)
            yield return ("ListenerSet", key, Combine(status.Conditions, status.Listeners));
        foreach (var (route, parents) in result.Routes)
            yield return (route.Kind, route.Key, parents.SelectMany(parent => parent.Conditions));
        foreach (var (key, status) in result.Policies)
            yield return ("BackendTLSPolicy", key, (status.Ancestors ?? []).SelectMany(item => item.Conditions));
        foreach (var (key, report) in result.TrafficPolicies)
            yield return (Kinds.TrafficPolicy.Kind, key, PolicyManifests.GetConditions(key, report, notChecked));
    }

    /// <summary>Reports the problems of Ingresses and their classes, which have no conditions.</summary>
    private void ReportIngresses(GatewayObjects objects, TranslationResult result)
    {
        foreach (var (name, classResult) in result.Ingresses.Classes)
        {
            if (manifests.Find(Kinds.IngressClass.Kind, new ObjectKey("", name)) is { } manifest)
                ReportProblems(manifest, classResult.Problems, objects);
        }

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

            ReportProblems(manifest, served.Problems, objects);
        }
    }

    private void ReportProblems(ManifestObject manifest, IEnumerable<IngressProblem> problems, GatewayObjects objects)
    {
        // The Service of a class exists only in a cluster.
        foreach (var problem in problems.Where(problem => problem.Reason != RoutingReason.AddressNotAssigned))
        {
            if (IngressManifests.FindMissingInput(problem) is { } input)
            {
                notChecked.Add(input, $"for {manifest.Title}");
                continue;
            }

            var reason = problem.Reason.ToString();
            var isIgnored = IngressFindings.IsIgnoredSetting(reason);
            var condition = new Condition
            {
                Type = "Accepted",
                Status = isIgnored ? "True" : "False",
                Reason = reason,
                Message = problem.Message,
            };
            Report(manifest, new ObjectKey(manifest.Namespace, manifest.Name), condition, objects);
        }
    }

    private static IEnumerable<Condition> Combine(
        IReadOnlyList<Condition>? conditions, IReadOnlyList<ListenerStatus>? listeners) =>
        (conditions ?? []).Concat(
            from listener in listeners ?? []
            from condition in listener.Conditions
            select condition with { Message = $"Listener {listener.Name}: {condition.Message}" });

    private void Report(ManifestObject manifest, ObjectKey key, Condition condition, GatewayObjects objects)
    {
        var message = condition.Message ?? "";
        RoutingReason? reason = Enum.TryParse<RoutingReason>(condition.Reason, out var parsed) ? parsed : null;
        var hasNoParent = routesWithoutParent.Contains(manifest);
        var needsGrant = reason == RoutingReason.RefNotPermitted
            && message.Contains("ReferenceGrant", StringComparison.Ordinal);
        switch (reason)
        {
            case RoutingReason.RouteShadowed or RoutingReason.Conflicted or RoutingReason.NoMatchingListenerHostname
                when hasNoParent:
                return;
            case RoutingReason.PolicyNotEnforceable
                when message.Contains("because TrafficPolicy ", StringComparison.Ordinal):
                // The finding of the policy has the cause.
                return;
            case RoutingReason.BackendNotFound or RoutingReason.TargetNotFound when assumedServices.Any(
                service => message.Contains($"Service {service} ", StringComparison.Ordinal)):
                notChecked.Add("Service port", $"for {manifest.Title}");
                return;
            case RoutingReason.RefNotPermitted when needsGrant && !objects.ReferenceGrants.Any():
                notChecked.Add("ReferenceGrant", $"for {manifest.Title}");
                return;
            case RoutingReason.NotAllowedByListeners or RoutingReason.NotAllowed
                when assumedNamespaces.Contains(key.Namespace) || HasUnknownNamespace(manifest):
                notChecked.Add("Namespace", $"of {manifest.Title}");
                return;
        }

        // The Gateway or class may belong to another controller, and the cluster may have more ReferenceGrants.
        var isCertain = !hasNoParent && !possibleIngresses.Contains(manifest) && !needsGrant;
        var finding = manifest.CreateError(
            FindField(manifest, message), ValidationReason.OutOfRange, PolicyRedactor.RedactUrls(message));
        findings.Add(finding with
        {
            IsError = isCertain && (condition.Status != "True" || condition.Type == "PartiallyInvalid"
                || reason == RoutingReason.ForeignPolicyBlocksTraffic),
            RoutingReason = reason is null ? null : RoutingReasons.Catalog[reason.Value],
        });
    }

    /// <summary>Returns the path of the annotation that a message names first, or else <c>spec</c>.</summary>
    private static string FindField(ManifestObject manifest, string message)
    {
        var annotations = manifest.Json.GetObject("metadata").GetObject("annotations");
        var name = message.Split(' ', ',').Select(word => word.TrimEnd('.'))
            .FirstOrDefault(word => word.Contains('/') && annotations?.ContainsKey(word) == true);
        return name is null ? "spec" : $"metadata.annotations[{name}]";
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
        // Backends are named NAMESPACE/NAME:PORT. The translator also looks up the Gateways' own Services.
        var backends = result.Snapshot.Endpoints.Keys.Select(name => name.Split(':')[0]).ToHashSet();
        foreach (var service in assumedServices.Select(key => key.ToString()).Where(backends.Contains))
            notChecked.Add("Service", service);
        foreach (var endpoint in result.Snapshot.Endpoints.Values.Select(ExternalEndpoint.Find))
        {
            if (endpoint is not null)
                notChecked.Add("Helm value gateway.allowExternalNames", $"required for {endpoint.Host}");
        }

        foreach (var gateway in objects.Gateways.Where(gateway => !result.Gateways.ContainsKey(gateway.Metadata.Key)))
            notChecked.Add("Gateway", $"{gateway.Metadata.Key} of class \"{gateway.Spec.GatewayClassName}\"");
        foreach (var (kind, route) in objects.Routes)
        {
            if (!result.Routes.ContainsKey(new RouteId(kind, route.Metadata.Key)))
                notChecked.Add(kind, route.Metadata.Key.ToString());
        }

        foreach (var set in objects.ListenerSets.Where(set => !result.ListenerSets.ContainsKey(set.Metadata.Key)))
            notChecked.Add("ListenerSet", set.Metadata.Key.ToString());
        foreach (var (key, _) in result.Policies.Where(policy => policy.Value.Ancestors is not { Count: > 0 }))
            notChecked.Add("BackendTLSPolicy", key.ToString());
    }

    private LabelSet GetNamespaceLabels(string name, Namespace? item)
    {
        if (item is null)
            assumedNamespaces.Add(name);
        var labels = item?.Metadata.Labels?.ToDictionary() ?? [];
        labels["kubernetes.io/metadata.name"] = name;
        return LabelSet.From(labels);
    }

    private Service AssumeService(ObjectKey key)
    {
        assumedServices.Add(key);
        return assumedService.Value;
    }

    private T Assume<T>(string kind, ObjectKey key, T value)
    {
        if (key != IngressManifests.AssumedCertificate)
            notChecked.Add(kind, key.ToString());
        return value;
    }

    private static Service CreateServiceWithAllPorts()
    {
        var ports = from port in Enumerable.Range(1, ushort.MaxValue)
                    from protocol in (string[])["TCP", "UDP"]
                    select new ServicePort(Protocol: protocol, Port: port);
        return new Service { Spec = new ServiceSpec { Ports = [.. ports] } };
    }

    private static GatewayClass CreateClass(string name) => new()
    {
        Metadata = new ObjectMeta { Name = name },
        Spec = new GatewayClassSpec(ControllerNames.Gateway),
    };
}
