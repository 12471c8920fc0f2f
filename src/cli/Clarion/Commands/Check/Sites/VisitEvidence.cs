using System.Collections.Concurrent;
using System.Net;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Checks.Probes;
using Clarion.Inspection.Findings;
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

/// <summary>Adds the proxies' records, the issuers of certificates and facts about pods to visits.</summary>
internal sealed class VisitEvidence(
    ClusterSession session, ClusterSnapshot snapshot, GatewayView view, CancellationToken cancellationToken)
{
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The time that a proxy may need to notice that the client has closed its connection.</summary>
    private static readonly TimeSpan RecordDelay = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<string, CheckRequestView> recordsById = [];

    /// <summary>One sentence for each piece of evidence that could not be obtained, with the cause.</summary>
    public ConcurrentQueue<string> Gaps { get; } = new();

    /// <summary>Queries the proxies for their records of the visits' requests.</summary>
    public async Task ReadRecordsAsync(IEnumerable<Visit> visits)
    {
        var missing = visits.SelectMany(visit => visit.Responses).Where(response => response.IsConnected)
            .Select(response => response.Request.Id).ToHashSet();
        for (var attempt = 0; attempt < 2 && missing.Count > 0 && Gaps.IsEmpty; attempt++)
        {
            if (attempt > 0)
                await Task.Delay(RecordDelay, session.Time, cancellationToken);
            var proxies = await ProxyFailures.QueryFailingRoutesAsync(
                session, view, cancellationToken, ProxyFailuresView.ChecksParameter);
            foreach (var error in proxies.Errors)
                Gaps.Enqueue(error);
            foreach (var record in proxies.CheckRequests)
            {
                if (missing.Remove(record.Id))
                    recordsById[record.Id] = record;
            }
        }
    }

    /// <summary>Returns a copy of a visit with its records, its issuers and the state of its pod.</summary>
    public async Task<Visit> CompleteAsync(Visit visit)
    {
        var secretsByHost = new Dictionary<string, IReadOnlyList<Secret>>();
        var responses = new List<SiteResponse>();
        foreach (var response in visit.Responses)
        {
            var certificate = response.Certificate;
            if (certificate?.State == ChainState.UnknownIssuer)
            {
                var host = response.Request.Url.IdnHost;
                if (!secretsByHost.ContainsKey(host))
                    secretsByHost[host] = await ListTlsSecretsAsync(host);
                certificate = certificate.FindIssuer(secretsByHost[host]);
            }

            var record = recordsById.GetValueOrDefault(response.Request.Id);
            responses.Add(response with { Certificate = certificate, Record = record });
        }

        var last = responses[^1];
        return visit with
        {
            Responses = responses,
            PodPort = await ProbePodAsync(last),
            Barrier = await FindBarrierAsync(last),
        };
    }

    private async Task<PolicyBarrier?> FindBarrierAsync(SiteResponse response)
    {
        if (!SilentPods.IsSilence(response.Cause) || response.Record?.Backend is not { } backend)
            return null;
        var (barrier, gaps) = await new SilentPods(session, snapshot, view, cancellationToken)
            .FindBarrierAsync(response.Endpoint, [backend]);
        gaps.ForEach(Gaps.Enqueue);
        return barrier;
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

    private async Task<PodPortState> ProbePodAsync(SiteResponse response)
    {
        // A TLS server responds to cleartext with 400, with an alert or by closing the connection.
        if (response.Record is not
            { Request: { Status: 400, Reason: null } or { Reason: LocalReplyReason.PodFailed } } record)
            return PodPortState.Unknown;
        if (!IPEndPoint.TryParse(record.Request.Endpoint ?? "", out var endpoint)
            || snapshot.FindPod($"{endpoint.Address}", record.Backend?.Service.Namespace ?? "") is not { } pod)
            return PodPortState.Unknown;

        // The empty line makes an HTTP server respond to the ClientHello.
        var host = response.Request.Url.IdnHost;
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
