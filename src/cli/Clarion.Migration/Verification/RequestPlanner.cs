using System.Text.RegularExpressions;
using Clarion.Api.Networking;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Verification;

/// <summary>The requests to send, and the parts of the input that they do not cover.</summary>
public sealed record RequestPlan(IReadOnlyList<SampleRequest> Requests, IReadOnlyList<UncoveredPart> Gaps);

/// <summary>Derives requests for each rule, and for the hosts and paths just inside and outside of it.</summary>
public sealed partial class RequestPlanner
{
    /// <summary>The maximum number of combinations of a host and a path for one object.</summary>
    private const int MaxTargetsPerObject = 500;

    private const int MaxPathLength = 4096;

    /// <summary>The invented DNS label and path segment, which identifies the command in access logs.</summary>
    private const string Marker = "clarion-verify";

    private const string UnknownHost = $"{Marker}.invalid";

    private const string GatewayApi = "gateway.networking.k8s.io";

    private readonly RequestFilter filter;
    private readonly SiteRuleReader reader;
    private readonly List<SampleRequest> targets = [];
    private readonly List<UncoveredPart> gaps = [];

    private RequestPlanner(IReadOnlyList<InputObject> objects, RequestFilter filter)
    {
        this.filter = filter;
        reader = new SiteRuleReader(objects);
    }

    /// <summary>The resources to read from a cluster, for the requests and for address discovery.</summary>
    public static IReadOnlyList<SourceResource> Resources { get; } =
    [
        new SourceResource("networking.k8s.io", "Ingress", "ingresses", "v1"),
        new SourceResource(GatewayApi, "HTTPRoute", "httproutes", "v1", "v1beta1"),
        new SourceResource(GatewayApi, "Gateway", "gateways", "v1", "v1beta1"),
        new SourceResource(GatewayApi, "ListenerSet", "listenersets", "v1"),
        new SourceResource("traefik.io", "IngressRoute", "ingressroutes", "v1alpha1"),
        new SourceResource("traefik.containo.us", "IngressRoute", "ingressroutes", "v1alpha1"),
        new SourceResource(GatewayApi, "GatewayClass", "gatewayclasses", "v1", "v1beta1") { IsOptional = true },
        new SourceResource("", "Service", "services", "v1") { IsOptional = true },
    ];

    [GeneratedRegex(
        @"\A(?=.{1,253}\z)[a-z0-9][a-z0-9-]{0,62}(\.[a-z0-9][a-z0-9-]{0,62})*\z", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex Hostname { get; }

    /// <summary>The text that a path must percent-encode (RFC 3986, section 3.3).</summary>
    [GeneratedRegex("[^A-Za-z0-9/._~!$&'()*+,;=:@%-]+|%(?![0-9A-Fa-f]{2})", RegexOptions.None, Timeout.Infinite)]
    private static partial Regex ReservedText { get; }

    public static RequestPlan CreatePlan(IReadOnlyList<InputObject> objects, RequestFilter filter)
    {
        var planner = new RequestPlanner(objects, filter);
        foreach (var item in objects)
            planner.AddObject(item);
        var requests = planner.CreateRequests();
        planner.AddFilterGaps(requests);
        return new RequestPlan(requests, [.. planner.gaps.Distinct()]);
    }

    private static string[] GetNeighborPaths(string path)
    {
        var stem = path.TrimEnd('/');
        if (stem.Length == 0)
            return ["/", $"/{Marker}"];
        var otherCase = path.Any(char.IsAsciiLetterLower) ? path.ToUpperInvariant() : path.ToLowerInvariant();
        return [stem, $"{stem}/", $"{stem}/{Marker}", $"{stem}-keys", otherCase, "/"];
    }

    private void AddObject(InputObject item)
    {
        var found = reader.Read(item).SelectMany(rule => CreateTargets(item, rule))
            .Take(MaxTargetsPerObject + 1).ToList();
        targets.AddRange(found.Take(MaxTargetsPerObject));
        if (found.Count > MaxTargetsPerObject)
        {
            AddGap(item.Title, $"Only the first {MaxTargetsPerObject} hosts and paths of an object are requested. "
                + "Select the others with --host or --path.");
        }

        if (item.Kind is "GRPCRoute" or "TLSRoute" or "TCPRoute" or "UDPRoute" or "HTTPProxy" or "HelmRelease")
            AddLimit(item.Title, "No requests are derived from this kind of object. Test its sites yourself.");
        if (found.Count == 0)
            return;
        if (item.Annotations.Any(entry => entry.Key.Contains("source-range", StringComparison.Ordinal)))
        {
            AddLimit(item.Title, "A lost source range is invisible if it allows this machine. Run the command again "
                + "from an address that must not have access.");
        }

        foreach (var port in reader.GetListeners(item).Select(listener => listener.GetInt64("port")))
        {
            if (port is not (null or 80 or 443))
                AddLimit(item.Title, $"The listener on port {port} is covered only if --old and --new lead to it.");
        }
    }

    private IEnumerable<SampleRequest> CreateTargets(InputObject item, SiteRule rule)
    {
        var hosts = GetHosts(rule.Host.ToLowerInvariant()).Where(host => filter.IncludesHost(host.Name)).ToList();
        if (hosts.Count == 0 || filter.ExcludesPath(rule.Path.TrimStart('^')))
            return [];
        if (hosts.RemoveAll(host => !Hostname.IsMatch(host.Name)) > 0)
            AddGap($"{item.Title} {rule.Host}", "The host is not a valid hostname. Test it yourself.");
        if (rule.HasOtherConditions)
        {
            AddLimit(item.Title, "A rule also depends on a method, a header, a query parameter or another condition "
                + "that the requests may not meet. Test it yourself.");
        }

        var paths = rule.IsRegex ? SourcePatterns.FindPaths(rule.Path) : [rule.Path];
        paths.RemoveAll(path => !path.StartsWith('/') || path.Length > MaxPathLength);
        if (paths.Count == 0)
        {
            AddGap($"{item.Title} {rule.Path}", "No request could be derived from the path. Test it yourself, and "
                + "skip it with --exclude-path.");
        }

        return from host in hosts
               from path in paths
               let encoded = ReservedText.Replace(path, match => Uri.EscapeDataString(match.Value))
               where GetNeighborPaths(encoded).Append(encoded).Any(filter.IncludesPath)
               select new SampleRequest(item.Title, host.Name, encoded, UsesTls: false)
               {
                   IsHead = rule.IsHead,
                   IsUnknownHost = host.IsUnknown,
                   ExpectsTls = rule.ExpectsTls,
                   CanSkipLogin = item.Annotations.GetString($"{NginxAnnotations.Prefix}satisfy") == "any",
                   IngressClass = item.Spec.GetString("ingressClassName")
                       ?? item.Annotations.GetString(IngressClassSelector.LegacyAnnotation),
               };
    }

    private IEnumerable<(string Name, bool IsUnknown)> GetHosts(string pattern)
    {
        if (!pattern.StartsWith('*'))
            return [(pattern, false)];
        var selected = filter.Hosts.Where(host => !host.StartsWith('*') && RequestFilter.MatchesHost(pattern, host))
            .Select(host => (host.ToLowerInvariant(), false));
        if (pattern == SiteRuleReader.AnyHost)
            return selected.Append((UnknownHost, false));

        // Proxies differ in whether a wildcard matches several labels.
        return selected.Append((Marker + pattern[1..], false)).Append(($"a.{Marker}{pattern[1..]}", true));
    }

    private List<SampleRequest> CreateRequests()
    {
        if (targets.Count == 0)
            return [];
        var neighbors = targets.SelectMany(
            target => GetNeighborPaths(target.Path),
            (target, path) => target with { Path = path, IsInventedPath = true });
        var unknown = new SampleRequest("Unknown host", UnknownHost, "/", UsesTls: false) { IsUnknownHost = true };

        // The targets come first, so that a duplicate is attributed to the object that names its path.
        return targets.Concat(neighbors).Append(unknown)
            .Where(request => filter.IncludesHost(request.Host) && filter.IncludesPath(request.Path))
            .DistinctBy(request => (request.Host, request.Path, request.IsHead))
            .SelectMany(request => new[] { request with { UsesTls = true }, request })
            .ToList();
    }

    private void AddFilterGaps(List<SampleRequest> requests)
    {
        var unusedHosts = filter.Hosts.Where(host => !requests.Any(item => RequestFilter.MatchesHost(host, item.Host)));
        var unusedPaths = filter.Paths.Where(path => !requests.Any(item => RequestFilter.MatchesPath(path, item.Path)));
        foreach (var value in unusedHosts.Concat(unusedPaths))
            AddGap(value, "The filter selects no request. Use --dry-run without it to list the requests.");
        foreach (var value in filter.Hosts.Concat(filter.Paths))
            AddLimit(value, "Hosts and paths outside these filters are skipped.");
        foreach (var value in filter.ExcludedHosts.Concat(filter.ExcludedPaths))
            AddLimit(value, "These hosts and paths are excluded.");
        if (requests.Count == 0)
            AddGap(null, "There are no requests to send. Select a cluster or files with Ingresses or HTTPRoutes.");
    }

    private void AddGap(string? subject, string detail) =>
        gaps.Add(new UncoveredPart(subject, detail, IsInconclusive: true));

    private void AddLimit(string subject, string detail) =>
        gaps.Add(new UncoveredPart(subject, detail, IsInconclusive: false));
}
