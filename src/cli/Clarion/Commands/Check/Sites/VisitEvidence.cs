using System.Collections.Concurrent;
using System.Net;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Views;
using Clarion.Checks.Probes;
using Clarion.Inspection.Sites;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Check.Sites;

/// <summary>The state of a pod's port, as seen from inside the pod.</summary>
internal enum PodPortState
{
    /// <summary>The port was not probed, the user may not forward ports, or the port has sent no reply.</summary>
    Unknown,
    Cleartext,
    Tls,
}

/// <summary>Adds the proxies' records, the issuers of certificates and the state of pods' ports to visits.</summary>
internal sealed class VisitEvidence(
    ClusterSession session, ClusterSnapshot snapshot, GatewayView view, CancellationToken cancellationToken)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The time that a proxy may need to notice that the client has closed its connection.</summary>
    private static readonly TimeSpan RecordDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>One sentence for each piece of evidence that could not be obtained, with the cause.</summary>
    public ConcurrentQueue<string> Gaps { get; } = new();

    /// <summary>Sets <see cref="SiteResponse.Record"/>.</summary>
    public async Task AddRecordsAsync(IEnumerable<Visit> visits)
    {
        var missing = visits.SelectMany(visit => visit.Responses).Where(response => response.IsConnected).ToList();
        for (var attempt = 0; attempt < 2 && missing.Count > 0 && Gaps.IsEmpty; attempt++)
        {
            if (attempt > 0)
                await Task.Delay(RecordDelay, session.Time, cancellationToken);
            var proxies = await ProxyFailures.QueryFailingRoutesAsync(
                session, view, cancellationToken, ProxyFailuresView.ChecksParameter);
            foreach (var error in proxies.Errors)
                Gaps.Enqueue(error);
            foreach (var response in missing)
                response.Record = proxies.CheckRequests.FirstOrDefault(record => record.Id == response.Request.Id);
            missing.RemoveAll(response => response.Record is not null);
        }
    }

    /// <summary>Examines the issuers and the pod that the visit leaves in doubt.</summary>
    public async Task<Visit> CompleteAsync(Visit visit)
    {
        var doubtful = visit.Responses.Where(response => response.Certificate?.State == ChainState.UnknownIssuer);
        foreach (var responses in doubtful.GroupBy(response => response.Request.Url.IdnHost).ToList())
        {
            var secrets = await ListTlsSecretsAsync(responses.Key);
            foreach (var response in responses)
                response.Certificate = response.Certificate!.FindIssuer(secrets);
        }

        // A TLS server responds to cleartext with 400, with an alert or by closing the connection.
        return visit.Last.Record is { Request: { Status: 400, Reason: null } or { Reason: "PodFailed" } } record
            ? visit with { PodPort = await ProbeAsync(record, visit.Last.Request.Url.IdnHost) }
            : visit;
    }

    private async Task<IReadOnlyList<Secret>> ListTlsSecretsAsync(string host)
    {
        if (Site.Find(view, host)?.Certificate?.Secret?.Split('/') is not [var ns, _])
            return [];
        var query = new ListQuery(ns, FieldSelector: $"type={Secret.Tls}");
        var result = await session.Client.ListAsync(Kinds.Secret, query, cancellationToken);
        if (result.TryGet(out var list, out var error))
            return list.Items;
        Gaps.Enqueue($"The certificate's issuer was not searched in {ns}. {CommandOutcome.ToSentence(error.Message)}");
        return [];
    }

    private async Task<PodPortState> ProbeAsync(CheckRequestView record, string host)
    {
        if (!IPEndPoint.TryParse(record.Request.Endpoint ?? "", out var endpoint)
            || snapshot.FindPod($"{endpoint.Address}", ServedState.GetServiceId(record.Backend ?? "").Namespace)
                is not { } pod)
            return PodPortState.Unknown;

        // The empty line makes an HTTP server respond to the ClientHello.
        var hello = ApplicationRequest.Create(ApplicationProtocol.Tls, IpAddress.From(endpoint.Address), 0, host);
        var result = await session.Client.ExchangeWithPodAsync(
            (pod, endpoint.Port), [.. hello, .. "\r\n\r\n"u8], ProbeTimeout, cancellationToken);
        if (!result.TryGet(out var reply, out var error))
            Gaps.Enqueue($"Port {endpoint.Port} of {pod} is unverified. {CommandOutcome.ToSentence(error.Message)}");
        if (reply is null or [])
            return PodPortState.Unknown;

        // A TLS record starts with the type alert or handshake, and the major version (RFC 8446, section 5.1).
        return reply is [21 or 22, 3, ..] ? PodPortState.Tls : PodPortState.Cleartext;
    }
}
