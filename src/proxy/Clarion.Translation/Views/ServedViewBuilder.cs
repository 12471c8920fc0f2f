using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;

namespace Clarion.Translation.Views;

/// <summary>Describes a translation as a <see cref="ServedView"/>.</summary>
public static class ServedViewBuilder
{
    /// <param name="objects">The input of the translation. Only its lists and options are read.</param>
    public static ServedView Build(GatewayObjects objects, TranslationResult result, ServedQuery query)
    {
        ArgumentNullException.ThrowIfNull(objects);
        ArgumentNullException.ThrowIfNull(result);
        ArgumentNullException.ThrowIfNull(query);
        var describer = new RuleDescriber(objects, result);
        var rules = ListenerRule.FindAll(result.Snapshot).Take(ServedView.MaxRules + 1).ToList();
        var matches = query.Url is null ? null : RequestMatcher.Match(result.Snapshot, query.Url);
        var selectedRules = matches?.Where(match => match.Result <= MatchResult.AmbiguousPath)
            .Select(match => match.Rule) ?? rules.Where(rule => rule.Route == query.Subject);
        return new ServedView(
            [.. DescribeObjects(objects, result)],
            [.. rules.Take(ServedView.MaxRules).Select(describer.Describe)],
            result.Snapshot.Endpoints.ToDictionary(
                entry => BackendId.Parse(entry.Key), entry => DescribeBackend(entry.Value)),
            DescribeCertificates(result.Snapshot, objects.Tenancy))
        {
            DomainCount = objects.Tenancy.Domains?.Count,
            IsTruncated = rules.Count > ServedView.MaxRules,
            Scopes = [.. describer.ExplainListeners(query.Subject), .. selectedRules.Select(describer.ExplainPolicy)],
            Matches = matches?.ConvertAll(match => new RuleMatch(describer.Describe(match.Rule), match.Result)),
            Logins = describer.Logins.Count > 0 ? describer.Logins : null,
        };
    }

    private static IEnumerable<ServedObject> DescribeObjects(GatewayObjects objects, TranslationResult result)
    {
        foreach (var gatewayClass in result.Classes)
            yield return Describe("GatewayClass", gatewayClass.Metadata.Key);
        foreach (var (key, settings) in result.ServiceSettings)
            yield return Describe("Gateway", key) with { LoadBalancerClass = settings.LoadBalancerClass };
        foreach (var key in result.ListenerSets.Keys)
            yield return Describe("ListenerSet", key);
        foreach (var (id, parents) in result.Routes)
            yield return Describe(id.Kind, id.Key) with { Parents = parents };
        foreach (var (key, report) in result.TrafficPolicies)
            yield return Describe("TrafficPolicy", key) with { Targets = report.Status.Ancestors ?? [] };
        foreach (var key in result.Policies.Keys)
            yield return Describe("BackendTLSPolicy", key);

        foreach (var (name, ingressClass) in result.Ingresses.Classes)
        {
            yield return Describe("IngressClass", new ObjectKey("", name)) with
            {
                Service = ingressClass.Service.ServingKey.ToObjectId("Service"),
                Addresses = ingressClass.Addresses,
                LoadBalancerClass = objects.DefaultLoadBalancerClass,
            };
        }

        foreach (var (key, ingress) in result.Ingresses.Served)
        {
            yield return Describe(IngressNames.Kind, key) with
            {
                LeavesStatus = !ingress.WritesStatus,
                AuthAdvice = ingress.UnlistedAuthService is { } service ? IngressAuthUrl.Suggest(service) : null,
            };
        }

        ServedObject Describe(string kind, ObjectKey key) =>
            new(key.ToObjectId(kind), [.. result.GetDiagnostics(kind, key).Select(DescribeProblem)]);
    }

    private static ServedProblem DescribeProblem(Diagnostic diagnostic) => new(
        diagnostic.Code, diagnostic.Message, diagnostic.Fix, diagnostic.Severity, diagnostic.Effect, diagnostic.Field,
        diagnostic.Related);

    private static ServedBackend DescribeBackend(IReadOnlyList<string> endpoints) =>
        ExternalEndpoint.Find(endpoints) is { } external
            ? new ServedBackend(0, external.Host)
            : new ServedBackend(endpoints.Count, null);

    private static Dictionary<string, CertificateSummary> DescribeCertificates(
        RoutingSnapshot snapshot, Tenancy tenancy)
    {
        var classNames = snapshot.Ports.Where(port => port.Hosts is not null).Select(port => port.Gateway).ToHashSet();
        var certificates = new Dictionary<string, CertificateSummary>(StringComparer.Ordinal);
        var intermediates = new KnownIntermediates(snapshot.Certificates.Values, tenancy);
        foreach (var (name, certificate) in snapshot.Certificates)
        {
            if (certificate is not { Validity: var (_, notAfter), Names: { } names, Secret: var secret })
                continue;
            certificates[name] = new CertificateSummary(secret, classNames.Contains(name), [.. names], notAfter)
            {
                UnsentIssuer = certificate.Issuers?.Unsent?.Subject,
                LacksIntermediate = intermediates.IsMissingFrom(certificate),
            };
        }

        return certificates;
    }
}
