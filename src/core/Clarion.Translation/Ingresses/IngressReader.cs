using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>
/// Converts the spec of one Ingress into a spec per host, and resolves its backends. It parses no certificates and
/// reads no endpoints, because the Ingress may be over budget.
/// </summary>
internal sealed class IngressReader
{
    private static readonly string[] UnreachableSegments = ["//", "/./", "/../"];

    private readonly Ingress ingress;
    private readonly bool isNginxClass;
    private readonly bool usesRegex;
    private readonly GatewayObjects references;
    private readonly BackendResolver resolver;
    private int pathCount;

    /// <param name="isNginxClass">Whether the Ingress requests the class <c>nginx</c>.</param>
    /// <param name="usesRegex">Whether the Ingress declares its paths to be regular expressions.</param>
    /// <param name="references">The source of Services.</param>
    public IngressReader(
        Ingress ingress, bool isNginxClass, bool usesRegex, GatewayObjects references, BackendResolver resolver)
    {
        this.ingress = ingress;
        this.isNginxClass = isNginxClass;
        this.usesRegex = usesRegex;
        this.references = references;
        this.resolver = resolver;
        foreach (var (index, rule) in ingress.Spec.Rules.Index())
            ReadRule(rule, $"spec.rules[{index}]");
        if (ingress.Spec.DefaultBackend is { } backend)
        {
            DefaultBackend = new PathSpec(
                pathCount, new HttpPathMatch("PathPrefix", "/"), ResolveBackend(backend, "spec.defaultBackend"));
            Hosts.TryAdd("", new HostSpec("") { HasRule = ingress.Spec.Rules.Count == 0 });
        }

        IngressTlsReader.AddTo(Hosts, ingress);
    }

    public Dictionary<string, HostSpec> Hosts { get; } = new(StringComparer.Ordinal);

    /// <summary>The default backend as a path that matches every request, or null.</summary>
    public PathSpec? DefaultBackend { get; }

    /// <summary>The referenced Services, including those that do not exist.</summary>
    public HashSet<ObjectKey> Services { get; } = [];

    public HashSet<Backend> Backends { get; } = [];

    public List<Diagnostic> Errors { get; } = [];

    /// <summary>Resolves the first TCP port of a Service in the Ingress's namespace.</summary>
    /// <param name="annotation">The complete name of the annotation that names the Service.</param>
    /// <returns>The backend, or null after an error.</returns>
    public Backend? ResolveFirstPort(ObjectKey key, string annotation)
    {
        var field = $"annotation {annotation}";
        var port = references.FindService(key)?.Spec.Ports?.FirstOrDefault(entry => entry.Protocol is null or "TCP");
        var (backend, error) = ResolveService(key, new IngressServicePort(Number: port?.Port), field);
        if (error is not null)
            Errors.Add(error.AtAnnotation(annotation));
        return backend;
    }

    /// <summary>Resolves a port of a Service. The caller must check that the Ingress may use the Service.</summary>
    public BackendResolution ResolveService(ObjectKey key, IngressServicePort? reference, string field)
    {
        Services.Add(key);
        if (references.FindService(key) is not { } service)
            return Fail(RoutingReason.BackendNotFound, $"Service {key} not found.", $"Create it or correct {field}.");

        var port = reference?.Number;
        if (reference?.Name is { Length: > 0 } portName)
        {
            port = service.Spec.Ports?.FirstOrDefault(
                candidate => candidate.Name == portName && candidate.Protocol is null or "TCP")?.Port;
            if (port is null)
            {
                var error = RoutingReason.BackendNotFound.ToDiagnostic(
                    $"Service {key} has no TCP port named {UserText.Quote(portName)}.",
                    $"Use one of the Service's ports in {field}.");
                return new BackendResolution(null, error.WithRelated(Kinds.Service.Kind, key));
            }
        }

        var referrer = ingress.Metadata with { Namespace = key.Namespace };
        var result = resolver.Resolve(IngressNames.Kind, referrer, new BackendReference(key.Name, Port: port), field);
        if (result.Backend is not { Name: null })
            return result;
        return result with
        {
            Error = RoutingReason.NoValidCACertificate.ToDiagnostic(
                $"Service {key.Name} in {field} has an unusable BackendTLSPolicy.",
                "Correct the validation settings of the policy."),
        };
    }

    private static BackendResolution Fail(RoutingReason reason, string detail, string remedy) =>
        new(null, reason.ToDiagnostic(detail, remedy));

    /// <summary>Percent-encodes the characters that a client cannot send literally in a path.</summary>
    /// <param name="isPattern">Whether a question mark is an operator.</param>
    private static string Encode(string path, bool isPattern = false) => string.Concat(path.EnumerateRunes().Select(
        rune => rune.Value is <= ' ' or > '~' or '#' || (rune.Value == '?' && !isPattern)
            ? Uri.EscapeDataString(rune.ToString())
            : rune.ToString()));

    private void ReadRule(IngressRule rule, string field)
    {
        var host = rule.Host?.ToLowerInvariant() ?? "";
        Hosts.TryAdd(host, new HostSpec(host) { HasRule = true });
        foreach (var (index, path) in (rule.Http?.Paths ?? []).Index())
        {
            var pathField = $"{field}.http.paths[{index}]";
            if (ReadMatch(path, pathField) is { } match)
            {
                // nginx redirects to every location that ends with a slash. The Ingress specification permits that
                // only for ImplementationSpecific, so the other path types are redirected only in the class nginx.
                var redirects = match.Value is [.., not '/', '/']
                    && (isNginxClass || match.Type == MatchTypes.StringPrefix);
                var backend = ResolveBackend(path.Backend, $"{pathField}.backend");
                Hosts[host].Paths.Add(new PathSpec(pathCount, match, backend, redirects)
                {
                    Pattern = string.IsNullOrEmpty(path.Path) ? "/" : Encode(path.Path, isPattern: true),
                    Service = FindServiceKey(path.Backend),
                });
            }

            pathCount++;
        }
    }

    /// <returns>The match, or null if no request could match the path.</returns>
    private HttpPathMatch? ReadMatch(IngressPath path, string field)
    {
        var value = string.IsNullOrEmpty(path.Path) ? "/" : path.Path;
        var isUnreachable =
            !usesRegex && UnreachableSegments.Any(segment => value.Contains(segment, StringComparison.Ordinal));
        if (value[0] != '/' || isUnreachable)
        {
            Errors.Add(RoutingReason.UnsupportedValue.ToDiagnostic(
                $"{field} is not served because path {UserText.Quote(value)} is not a normalized absolute path.",
                "Start the path with a slash, and remove empty and dot segments.").AtField(field));
            return null;
        }

        if (path.PathType == "Exact")
            return new HttpPathMatch("Exact", Encode(value));
        if (path.PathType == "Prefix" || value == "/")
            return new HttpPathMatch("PathPrefix", Encode(value));
        return new HttpPathMatch(MatchTypes.StringPrefix, Encode(value));
    }

    private ObjectKey? FindServiceKey(IngressBackend? backend) =>
        backend?.Service?.Name is { } name ? new ObjectKey(ingress.Metadata.Key.Namespace, name) : null;

    /// <summary>Resolves a backend. If it is invalid, its requests fail instead of reaching another path.</summary>
    private Backend? ResolveBackend(IngressBackend? backend, string field)
    {
        var (resolved, error) = FindServiceKey(backend) is { } key
            ? ResolveService(key, backend!.Service!.Port, field)
            : Fail(
                RoutingReason.InvalidKind,
                $"{field} references unsupported resource {backend?.Resource?.Kind} {backend?.Resource?.Name}.",
                "Reference a Service.");
        if (error is not null)
            Errors.Add(error.AtField(field));
        if (resolved is not null)
            Backends.Add(resolved);
        return resolved;
    }
}
