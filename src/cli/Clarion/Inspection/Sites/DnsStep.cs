using System.Net;
using System.Net.Sockets;

namespace Clarion.Inspection.Sites;

/// <summary>Checks whether a hostname resolves to the IPs of its site on the machine that runs the CLI.</summary>
internal static class DnsStep
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Returns a copy of a path that starts with the DNS step. A wildcard or an IP has no such step.</summary>
    /// <param name="host">The name under which clients request the site.</param>
    public static async Task<TrafficPath> AddAsync(
        TrafficPath path, string host, Site site, ClusterSnapshot snapshot, GatewayView view, TimeProvider time,
        CancellationToken cancellationToken)
    {
        var siteAddresses = site.GetAddresses(view);
        if (host.StartsWith('*') || IPAddress.TryParse(host, out _) || siteAddresses.IsEmpty)
            return path;

        var (addresses, error) = await ResolveAsync(host, time, cancellationToken);
        var step = error is null
            ? Compare(addresses, siteAddresses, snapshot)
            : Create(
                StepState.Unverified,
                $"does not resolve on this machine ({error}). Point the name to "
                    + $"{string.Join(" and ", siteAddresses)}.");
        var logins = view.Served.GetLogins(site.Rules);
        var signIns = new List<string>();
        foreach (var name in logins.Select(login => login.RedirectHost).OfType<string>().Distinct())
        {
            if (await ResolveAsync(name, time, cancellationToken) is not (_, { } cause))
                continue;
            signIns.Add(
                $"the sign-in needs {name}, which does not resolve on this machine ({cause}). Point that name to "
                + $"{string.Join(" and ", siteAddresses)}.");
        }

        var state = signIns.Count > 0 ? StepState.Unverified : step.State;
        return path with
        {
            Steps = [step with { State = state, Lines = [.. step.Lines, .. signIns] }, .. path.Steps],
            ResolvedAddresses = addresses,
            ResolvesElsewhere = step.State != StepState.Ok,
            UnresolvedSignIns = signIns,
        };
    }

    /// <returns>The sorted addresses, or none and the resolver's error.</returns>
    public static async Task<(IpAddress[] Addresses, string? Error)> ResolveAsync(
        string host, TimeProvider time, CancellationToken cancellationToken)
    {
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(host, cancellationToken)
                .WaitAsync(Timeout, time, cancellationToken);
            return ([.. addresses.Select(IpAddress.From).Distinct().Order()], null);
        }
        catch (Exception exception) when (exception is SocketException or TimeoutException or ArgumentException)
        {
            return ([], exception.Message.TrimEnd('.'));
        }
    }

    /// <summary>Another address is not a failure, because it can belong to a router with NAT or to a CDN.</summary>
    internal static TrafficStep Compare(
        IReadOnlyList<IpAddress> resolved, IReadOnlyList<IpAddress> siteAddresses, ClusterSnapshot snapshot)
    {
        var others = resolved.Except(siteAddresses).ToList();
        if (others.Count == 0)
            return Create(StepState.Ok, Cell.FormatList([.. resolved.Select(address => $"{address}")]));
        var owner = others.Select(snapshot.FindOwner).FirstOrDefault(id => !id.IsEmpty);
        var explanation = owner.IsEmpty
            ? "is not an IP of the site. Unless a router or a CDN"
            : $"belongs to {owner}. Unless that";
        return Create(
            StepState.Unverified,
            $"resolves to {Cell.FormatList([.. others.Select(address => $"{address}")])}, which {explanation} "
                + $"forwards the traffic, point the name to {string.Join(" and ", siteAddresses)}.");
    }

    private static TrafficStep Create(StepState state, string line) => new(PathStage.Dns, state, [line], []);
}
