using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Routing.Distribution;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Gateways;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Routes;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Limits;

/// <summary>
/// Computes the size of objects without translating them. A size is the length in JSON, plus everything that makes a
/// short object large in the proxies: compiled expressions, lookup tables and copies of referenced content.
/// </summary>
/// <remarks>A Secret or ConfigMap that must be fetched by name counts with its maximum length.</remarks>
internal static class ObjectSizes
{
    private const int ListenerBytes = 4 * 1024;
    private const int CertificateBytes = 8 * 1024;
    private const int RuleBytes = 512;
    private const int HostBytes = 256;
    private const int TableEntryBytes = 16;
    private const int EndpointBytes = 32;

    /// <summary>Every proxy resolves each name periodically. The default limit allows about 100 of them.</summary>
    private const int DnsNameBytes = 160 * 1024;

    /// <param name="set">A ListenerSet of the Gateway, or null to measure the Gateway itself.</param>
    public static ObjectSize MeasureListeners(Gateway gateway, ListenerSet? set, TrackedObjects objects)
    {
        var listeners = set?.Spec.Listeners ?? gateway.Spec.Listeners;
        var length = set is null
            ? GetLength(gateway.Spec, RoutingApiJson.Default.GatewaySpec)
            : GetLength(set.Spec, RoutingApiJson.Default.ListenerSetSpec);
        var bundles =
            from listener in listeners
            where listener.Protocol is "HTTPS" or "TLS"
            let validation = ClientValidationReader.FindValidation(gateway, listener.Port)
            from reference in validation?.CaCertificateRefs ?? []
            select MeasureCaBundle(("Gateway", gateway.Metadata.Key.Namespace), reference, objects);
        var owner = (set is null ? "Gateway" : "ListenerSet", (set?.Metadata ?? gateway.Metadata).Key.Namespace);
        var secrets = listeners.SelectMany(listener => listener.Tls?.CertificateRefs ?? [])
            .Append(set is null ? gateway.Spec.Tls?.Backend?.ClientCertificateRef : null);
        return new ObjectSize(length + ((long)listeners.Count * ListenerBytes) + bundles.Sum())
        {
            Shared = MeasureSecrets(owner, secrets, objects),
            Ports = listeners.Select(listener => listener.Port)
                .Except(set is null ? [] : gateway.Spec.Listeners.Select(listener => listener.Port))
                .Select(port => $"{gateway.Metadata.Key}:{port}"),
        };
    }

    public static ObjectSize Measure(TrafficPolicy policy, TrackedObjects objects)
    {
        var spec = policy.Spec;
        ParsedExpression?[] expressions =
        [
            spec.RegexRewrite is { } rewrite ? ParsedExpression.Get(rewrite) : null,
            spec.RegexRedirect is { } redirect ? ParsedExpression.Get(redirect) : null,
            .. (spec.BlockedUserAgents ?? []).Select(ParsedExpression.Get),
        ];
        var bytes = GetLength(spec, RoutingApiJson.Default.TrafficPolicySpec)
            + expressions.Sum(expression => expression?.Bytes ?? 0)
            + ((long)TrafficPolicyState.CountNamedEntries(spec) * PolicyContext.MaxEntryLength);
        var secret = spec.Tls?.DefaultCertificateRef is { } reference
            ? new SecretObjectReference(reference.Name, Namespace: reference.Namespace)
            : null;
        var owner = (Kinds.TrafficPolicy.Kind, policy.Metadata.Key.Namespace);
        var backends = (spec.ErrorPages ?? []).Select(page => page.Body).Append(spec.DirectResponse?.Body)
            .Select(body => body?.BackendRef).Append(spec.ExternalAuth?.BackendRef)
            .Select(service => service?.ToBackendReference()).OfType<BackendReference>();
        return new ObjectSize(bytes)
        {
            Shared = MeasureSecrets(owner, [secret], objects).Concat(MeasureBackends(owner, backends, objects)),
        };
    }

    /// <summary>Each port of a targeted Service can have a copy of the settings.</summary>
    public static ObjectSize Measure(BackendTlsPolicy policy, TrackedObjects objects)
    {
        var ns = policy.Metadata.Key.Namespace;
        var validation = policy.Spec.Validation;
        var bundleBytes = (validation.CaCertificateRefs ?? []).Sum(
            reference => MeasureCaBundle(("BackendTLSPolicy", ns), reference with { Namespace = null }, objects));
        var copies = policy.Spec.TargetRefs.Sum(target =>
            target.SectionName is null ? objects.FindService(new(ns, target.Name))?.Spec.Ports?.Count ?? 1 : 1);
        return new ObjectSize(copies * (RuleBytes + bundleBytes));
    }

    /// <param name="findListeners">Returns the listeners of one of Clarion's parents, or null for any other.</param>
    /// <returns>The size, or null if the route selects none of Clarion's listeners.</returns>
    public static ObjectSize? Measure(
        string kind, IRoute route, Func<ResourceId, IReadOnlyList<Listener>?> findListeners, TrackedObjects objects)
    {
        var listeners = (
            from parent in route.ParentRefs
            let id = RouteParent.FindId(parent, route)
            where id is not null
            from listener in findListeners(id.Value) ?? []
            where (parent.SectionName ?? listener.Name) == listener.Name
            select listener).ToList();
        if (listeners.Count == 0)
            return null;
        var own = MeasureSpec(route);
        var hostnames = HostnameMatcher.Normalize(route.Hostnames);
        var tableCount = listeners.Sum(
            listener => (long)hostnames.Count(name => HostnameMatcher.Intersects(listener.Hostname ?? "", name)));
        var matchCount = route.GetHttpRules().Sum(rule => Math.Max(rule.Matches.Count, 1));
        var tableBytes = tableCount * (HostBytes + (matchCount * TableEntryBytes));
        var backends = RouteReferences.GetReferences(route).Select(entry => entry.Reference);
        return new ObjectSize(own.Bytes + tableBytes)
        {
            GuardBytes = own.GuardBytes + tableBytes,
            Shared = MeasureBackends((kind, route.Metadata.Key.Namespace), backends, objects),
        };
    }

    public static ObjectSize Measure(Ingress ingress, TrackedObjects objects)
    {
        var owner = (IngressNames.Kind, ingress.Metadata.Key.Namespace);
        var secrets = ingress.Spec.Tls
            .Select(tls => tls.SecretName is { } name ? new SecretObjectReference(name) : null);
        var backends =
            from backend in ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? [], (_, path) => path.Backend)
                .Append(ingress.Spec.DefaultBackend)
            where backend?.Service?.Name is not null
            select new BackendReference(backend.Service!.Name!, Port: backend.Service.Port?.Number);
        return MeasureSpec(ingress) with
        {
            Shared = GetAliases(ingress).Select(alias => ($"alias {alias}", (long)IngressHost.MaxAliasBytes))
                .Concat(MeasureSecrets(owner, secrets, objects))
                .Concat(MeasureBackends(owner, backends, objects)),
        };
    }

    /// <summary>Measures the endpoints of a Service. Each port has a separate list.</summary>
    private static (string Name, long Bytes) MeasureEndpoints(ObjectKey service, TrackedObjects objects) => (
        $"Service {service}",
        objects.GetEndpointSlices(service)
            .Sum(slice => (long)(slice.Endpoints?.Count ?? 0) * (slice.Ports?.Count ?? 0) * EndpointBytes));

    private static ObjectSize MeasureSpec(IRoute route)
    {
        var length = route switch
        {
            HttpRoute http => GetLength(http.Spec, RoutingApiJson.Default.HttpRouteSpec),
            GrpcRoute grpc => GetLength(grpc.Spec, RoutingApiJson.Default.GrpcRouteSpec),
            _ => GetLength(((StreamRoute)route).Spec, RoutingApiJson.Default.StreamRouteSpec),
        };

        // Each rule repeats the hostnames.
        var rules = route.GetHttpRules();
        length += (long)rules.Count * (RuleBytes + route.Hostnames.Sum(name => name.Length));
        var expressions = rules.SelectMany(rule => rule.Matches).SelectMany(RuleValidator.GetPatterns)
            .Select(ParsedExpression.Get).ToList();
        return new ObjectSize(length + expressions.Sum(expression => expression.Bytes))
        {
            GuardBytes = length + expressions.Where(RouteGuard.IsCheap).Sum(expression => expression.Bytes),
        };
    }

    private static ObjectSize MeasureSpec(Ingress ingress)
    {
        var paths = ingress.Spec.Rules.SelectMany(rule => rule.Http?.Paths ?? []).Select(path => path.Path ?? "")
            .ToList();
        long hostCount = 1 + ingress.Spec.Rules.Count + ingress.Spec.Tls.Sum(tls => tls.Hosts?.Count ?? 0);
        var ruleCount = paths.Count + hostCount;

        // Each host can list all Secrets, and each rule can repeat the annotations.
        var secretNameBytes = ingress.Spec.Tls.Select(tls => tls.SecretName?.Length ?? 0).OrderDescending()
            .Take(HostSpec.MaxCertificates).Sum();
        var guardBytes = GetLength(ingress.Spec, RoutingApiJson.Default.IngressSpec)
            + (hostCount * secretNameBytes) + ((ruleCount + GetAliases(ingress).Count()) * RuleBytes);
        var annotationBytes = (ingress.Metadata.Annotations ?? ImmutableDictionary<string, string>.Empty)
            .Where(entry => entry.Key.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal))
            .Sum(entry => GetLength(entry.Value, SnapshotJson.Default.String));
        if (FindAnnotation(ingress, "canary-by-header-pattern") is { } pattern)
            annotationBytes += ParsedExpression.Parse(pattern).Bytes;

        // Another Ingress can turn on regular expressions for the host, and a rewrite compiles the path again.
        var rewrites = FindAnnotation(ingress, "rewrite-target") is not null;
        var expressionBytes = paths.Select(path => new PathExpression(PathPatterns.Canonicalize(path)))
            .Where(path => rewrites || !path.IsSimple).Sum(path => path.Parsed.Bytes * (rewrites ? 2 : 1));
        var secretCopies = CountCopies("auth-secret", 1)
            + CountCopies("auth-tls-secret", Math.Max(ingress.Spec.Rules.Count, 1))
            + CountCopies("proxy-ssl-secret", paths.Count + 1);
        var snippetBytes = MeasureSnippet(NginxSnippet.Server) + MeasureSnippet(NginxSnippet.Configuration);
        var bytes = (ruleCount * annotationBytes) + expressionBytes + (secretCopies * AnnotationSecrets.MaxSize)
            + (ingress.Spec.Rules.DistinctBy(rule => rule.Host).DefaultIfEmpty().Count() * snippetBytes);
        return new ObjectSize(guardBytes + bytes) { GuardBytes = guardBytes };

        long CountCopies(string annotation, long copies) => FindAnnotation(ingress, annotation) is null ? 0 : copies;

        long MeasureSnippet(string name) => FindAnnotation(ingress, name) is { } text
            ? new NginxSnippet(name, text).Rules.Sum(rule => RuleBytes + rule.ExpressionBytes)
            : 0;
    }

    private static IEnumerable<string> GetAliases(Ingress ingress) => NginxAnnotations
        .SplitAliases(FindAnnotation(ingress, "server-alias") ?? "").Take(RoutingAnnotations.MaxAliases);

    private static IEnumerable<(string Name, long Bytes)> MeasureBackends(
        (string Kind, string Namespace) owner, IEnumerable<BackendReference> backends, TrackedObjects objects) =>
        from backend in backends
        let key = new ObjectKey(backend.Namespace ?? owner.Namespace, backend.Name)
        where ReferenceGrantValidator.Validate(objects, owner, "Service", key) is null
        select objects.AllowsExternalNames && objects.FindService(key)?.Spec.Type == "ExternalName"
            ? ($"ExternalName {key}:{backend.Port}", DnsNameBytes)
            : MeasureEndpoints(key, objects);

    private static string? FindAnnotation(Ingress ingress, string name) =>
        ingress.Metadata.Annotations?.GetValueOrDefault(NginxAnnotations.Prefix + name);

    /// <summary>Without a grant, a Secret is not used, and its size must not appear in a message.</summary>
    private static IEnumerable<(string Name, long Bytes)> MeasureSecrets(
        (string Kind, string Namespace) owner, IEnumerable<SecretObjectReference?> secrets, TrackedObjects objects) =>
        from secret in secrets.OfType<SecretObjectReference>()
        let key = new ObjectKey(secret.Namespace ?? owner.Namespace, secret.Name)
        where ReferenceGrantValidator.Validate(objects, owner, "Secret", key) is null
        select ($"Secret {key}", (long)Math.Max(objects.GetTlsSecretSize(key), CertificateBytes));

    private static long MeasureCaBundle(
        (string Kind, string Namespace) owner, CaCertificateReference reference, TrackedObjects objects)
    {
        if (GatewayObjects.GetCaCertificateKey(reference, owner.Namespace) is not { } key)
            return 0;
        var isPermitted =
            key.Namespace.Length == 0 || ReferenceGrantValidator.Validate(objects, owner, "ConfigMap", key) is null;
        return isPermitted ? objects.FindCaBundleText(key)?.Length ?? 0 : 0;
    }

    private static long GetLength<T>(T value, JsonTypeInfo<T> json) =>
        JsonSerializer.SerializeToUtf8Bytes(value, json).Length;
}
