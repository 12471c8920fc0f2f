using Clarion.Api.Discovery;
using Clarion.Inspection.Findings;
using Clarion.Inspection.Sites;
using Clarion.Translation.Views;

namespace Clarion.Commands.Check.Sites;

/// <summary>The requests that a browser sends until it shows a page.</summary>
/// <param name="Rule">The rule that is expected to match the first request.</param>
/// <param name="Responses">One entry for each request. There is at least one.</param>
/// <param name="RejectedCookie">The description of a cookie of a redirect that browsers discard, or null.</param>
internal sealed record Visit(
    ServedRule Rule, IReadOnlyList<SiteResponse> Responses, VisitEnd End, string? RejectedCookie)
{
    public SiteResponse First => Responses[0];

    public SiteResponse Last => Responses[^1];

    /// <summary>The state of the last request's endpoint, as seen from inside its pod.</summary>
    public PodPortState PodPort { get; init; }

    /// <summary>The policies that keep the proxies from the last request's endpoint, or null.</summary>
    public PolicyBarrier? Barrier { get; init; }
}

/// <summary>How a visit has ended.</summary>
internal enum VisitEnd
{
    /// <summary>The last request has failed, or its response is not a redirect.</summary>
    Response,
    Loop,

    /// <summary>The last redirect leads to a host that is not a site of the cluster.</summary>
    OutsideHost,

    /// <summary>The last redirect leads to a host that only pods can reach.</summary>
    InternalHost,
}

/// <summary>Opens a URL like a browser. It keeps cookies, and follows redirects among the cluster's sites.</summary>
internal sealed class SiteVisitor(ClusterSnapshot snapshot, GatewayView view, TimeProvider time)
{
    /// <summary>The limit of Chromium and Firefox.</summary>
    private const int MaxRedirects = 20;

    /// <summary>A sign-in loop nests its URL in the query, and would exceed a size limit before 20 redirects.</summary>
    private const int MaxRepeatedUrlLength = 4_096;

    private readonly SiteClient client = new(time);

    public async Task<Visit> VisitAsync(VisitStart start, CancellationToken cancellationToken)
    {
        var (rule, address, url) = start;
        var jar = new CookieJar(time.GetUtcNow());
        var responses = new List<SiteResponse>();
        while (true)
        {
            var response = await client.SendAsync(new SiteRequest(address, url, jar.GetHeader(url)), cancellationToken);
            responses.Add(response);
            if (response.Location is not { } location)
                return Finish(VisitEnd.Response);
            foreach (var header in response.SetCookies)
                jar.Store(url, header);
            if (IsLoop(responses, location))
                return Finish(VisitEnd.Loop);
            if (location.Scheme is not ("http" or "https"))
                return Finish(VisitEnd.OutsideHost);

            if (location.IdnHost != url.IdnHost)
            {
                var (candidates, end) = await LocateAsync(location, cancellationToken);
                if (candidates.Count == 0)
                    return Finish(end);
                address = candidates.MaxBy(candidate => (candidate == address, candidate.Family == address.Family));
            }

            url = location;
        }

        Visit Finish(VisitEnd end) => new(rule, responses, end, jar.Rejections.FirstOrDefault());
    }

    private static bool IsLoop(List<SiteResponse> responses, Uri location) => responses.Count > MaxRedirects
        || (location.AbsoluteUri.Length > MaxRepeatedUrlLength && responses.Exists(response =>
            response.Request.Url.GetLeftPart(UriPartial.Path) == location.GetLeftPart(UriPartial.Path)));

    /// <returns>Clarion's IPs for the host of a URL, or none and the kind of the host.</returns>
    private async Task<(IReadOnlyList<IpAddress> Addresses, VisitEnd End)> LocateAsync(
        Uri url, CancellationToken cancellationToken)
    {
        var host = url.IdnHost;
        var site = Site.Find(view, host);
        if (site?.Host == host && site.GetAddresses(view) is [_, ..] exact)
            return (exact, default);

        // A wildcard or a rule for all hosts can also match a name that is hosted elsewhere.
        var (resolved, _) = await DnsStep.ResolveAsync(host, time, cancellationToken);
        var own = resolved.Intersect(IpAddress.ParseDistinct(view.Owners.SelectMany(view.GetAddresses))).ToList();
        if (resolved.Length == 0 && site is { Host: not ServedRule.AnyHost })
            own.AddRange(site.GetAddresses(view));
        var isInternal = resolved.Length == 0 ? IsInternal(host) : resolved.All(IsInternal);
        return (own, isInternal ? VisitEnd.InternalHost : VisitEnd.OutsideHost);
    }

    private bool IsInternal(string host) =>
        !host.Contains('.') || $"{host}.".Contains(".svc.", StringComparison.Ordinal) || host == "0.0.0.0"
        || snapshot.EndpointSlices.Items.Select(slice => slice.Metadata).Any(
            slice => host == $"{slice.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel)}.{slice.Namespace}");

    private bool IsInternal(IpAddress address) => address.IsLoopback
        || snapshot.Services.Items.Any(service => service.Spec.ClusterIPs?.Contains($"{address}") == true)
        || (snapshot.FindPod($"{address}") is not null && snapshot.FindOwner(address).IsEmpty);
}
