using System.Collections.Concurrent;
using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Core;
using Clarion.Api.Reports;
using Clarion.Bgp.Messages;
using Clarion.Bgp.Session;
using Clarion.Kubernetes.Client;
using Clarion.Model.Hosts;
using Clarion.Model.Peers;
using Clarion.Model.Validation;
using Clarion.Placement.Bgp;
using Clarion.Placement.Cluster;
using Clarion.Speaker.Bfd;
using Clarion.Speaker.Bgp.Handover;
using Clarion.Speaker.Lifecycle;
using Clarion.Speaker.Observers;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Bgp;

/// <summary>
/// Maintains a BGP session with each peer of this node. It starts and stops sessions, and restarts a session when its
/// settings change. A single loop owns the manager.
/// </summary>
internal sealed class PeerSessionManager(
    ClusterInformers informers, BfdThread bfd, SpeakerOptions options, TimeProvider time, ILogger logger)
{
    private readonly HashSet<PeerConnectionKey> startedPeers = [];
    private readonly RestartSchedule restarts = new(logger);
    private readonly ConcurrentDictionary<string, PeerListener> listeners = new(StringComparer.Ordinal);
    private ImmutableDictionary<PeerConnectionKey, PeerSession> sessions =
        ImmutableDictionary<PeerConnectionKey, PeerSession>.Empty;
    private ImmutableArray<PeerStatus> missingPasswordStatuses = [];
    private ImmutableArray<Diagnostic> passwordErrors = [];
    private ImmutableArray<PeerStatus> unresolvedStatuses = [];
    private uint? routerId;

    /// <summary>Why a listener cannot open its port, or null. Any thread may read it.</summary>
    public string? ListenError =>
        listeners.Values.Select(listener => listener.Error).FirstOrDefault(error => error is not null);

    /// <summary>The status of each session, sorted by peer name. Any thread may read it.</summary>
    public ImmutableArray<PeerStatus> Statuses =>
    [
        .. DuplicateSessions.Mark([.. Volatile.Read(ref sessions).Values.Select(session => session.Loop.Status)])
            .Concat(missingPasswordStatuses).Concat(unresolvedStatuses)
            .OrderBy(status => status.Peer, StringComparer.Ordinal),
    ];

    /// <summary>The errors in the password Secrets that peers refer to. Any thread may read them.</summary>
    public IEnumerable<Diagnostic> ValidationErrors => passwordErrors;

    /// <summary>
    /// The reason why the speaker is stopping, which determines whether peers receive a NOTIFICATION.
    /// </summary>
    public StopReason StopReason { get; set; } = StopReason.Leaving;

    /// <summary>Whether <see cref="UpdateAsync"/> must be called regularly, even if nothing has changed.</summary>
    public bool HasPostponedRestarts => restarts.HasPostponedRestarts;

    /// <summary>Whether this speaker is taking over the sessions from a previous speaker on this node.</summary>
    public bool IsSuccessor { get; set; }

    /// <summary>Starts and stops sessions to match the planned peers, and gives each session its routes.</summary>
    /// <param name="cluster">The state that the routes were planned from.</param>
    /// <param name="isFromSnapshot">See <see cref="DesiredSession.IsFromSnapshot"/>.</param>
    /// <param name="inheritance">The sessions that the previous speaker has just handed over, or null.</param>
    public async Task UpdateAsync(
        NodeRoutes routes, ClusterState cluster, bool isFromSnapshot, Inheritance? inheritance = null)
    {
        ReportUnresolvedPeers(routes);
        var peers = routes.Peers.Select(peer => ResolvePassword(peer, inheritance)).OfType<PeerDefinition>();
        var desired = peers.ToDictionary(
            peer => peer.ConnectionKey,
            peer => new DesiredSession(peer, (uint?)peer.RouterId?.Value ?? RouterId, routes.GetRoutes(peer.Name))
            {
                IsFromSnapshot = isFromSnapshot,
            });
        ReportMissingPasswords(routes.Peers, desired);
        restarts.Postpone(
            desired, sessions, peer => RestartTurn.GetDelay(cluster, options.Node, peer), Instant.Now(time));
        var obsoleteSessions = sessions.Where(session => !desired.TryGetValue(session.Key, out var desiredSession)
            || !desiredSession.CanReuseSession(session.Value.Loop.Desired)).ToList();
        // Send no NOTIFICATION to a peer that is still configured, so that it can retain the routes while its session
        // is replaced.
        await Task.WhenAll(obsoleteSessions.Select(session => session.Value.StopAsync(
            desired.ContainsKey(session.Key) ? null : new Notification(NotificationCode.PeerDeconfigured))));
        var nextSessions = sessions.RemoveRange(obsoleteSessions.Select(session => session.Key)).ToBuilder();
        foreach (var (key, desiredSession) in desired)
        {
            if (nextSessions.TryGetValue(key, out var session))
            {
                session.Loop.SetDesired(desiredSession);
                continue;
            }

            var inherited = inheritance?.Take(desiredSession);
            var loop = new PeerLoop(desiredSession, bfd, time, logger)
            {
                Inherited = inherited,
                Listener = GetOrCreateListener(desiredSession.Peer.Vrf),
                ReadAddresses = () => LocalAddressReader.Read(FindNode()),
            };
            // Only the first session with a peer counts as a restart, because only then can the peer still have routes
            // from a previous speaker.
            var isRestarting = startedPeers.Add(key);
            var isReplacement = IsSuccessor || obsoleteSessions.Exists(entry => entry.Key == key);
            var delay = isReplacement && inherited is null ? PeerSession.ReplacementDelay : TimeSpan.Zero;
            nextSessions[key] = new PeerSession(loop, isRestarting, delay, time, logger);
        }

        IsSuccessor = false;

        Volatile.Write(ref sessions, nextSessions.ToImmutable());
    }

    public async Task StopAsync()
    {
        var notification = StopReason == StopReason.Restarting
            ? null
            : Notification.CreateWithMessage(
                NotificationCode.AdministrativeShutdown, $"Clarion's speaker on {options.Node} was stopped");
        await Task.WhenAll(sessions.Values.Select(session => session.StopAsync(notification)));
        await ClearAsync();
    }

    /// <summary>Stops all sessions and listeners, and returns the established sessions for the next speaker.</summary>
    public async Task<IReadOnlyList<DetachedSession>> DetachAsync()
    {
        var detached = await Task.WhenAll(sessions.Values.Select(session => session.DetachAsync()));
        await ClearAsync();
        return [.. detached.OfType<DetachedSession>()];
    }

    private async Task ClearAsync()
    {
        await Task.WhenAll(listeners.Values.Select(listener => listener.DisposeAsync().AsTask()));
        listeners.Clear();
        Volatile.Write(ref sessions, sessions.Clear());
    }

    /// <summary>
    /// Returns the listener of a VRF, or null if the speaker does not listen. Each VRF has a separate port space.
    /// </summary>
    private PeerListener? GetOrCreateListener(string? vrf)
    {
        if (options.BgpPort is not { } port)
            return null;
        if (!listeners.TryGetValue(vrf ?? "", out var listener))
        {
            listener = new PeerListener(port, vrf, time, logger);
            listeners[vrf ?? ""] = listener;
        }
        return listener;
    }

    /// <summary>
    /// Returns the peer with the TCP MD5 password from its Secret, or null if no password is available. While the
    /// Secret is missing or invalid, an existing session keeps its last password.
    /// </summary>
    private PeerDefinition? ResolvePassword(PeerDefinition peer, Inheritance? inheritance)
    {
        if (peer.PasswordSecret is not { } name)
            return peer;
        var password = ReadPassword(name)
            ?? sessions.GetValueOrDefault(peer.ConnectionKey)?.Loop.Desired.Peer.Password
            ?? inheritance?.FindPassword(peer.ConnectionKey);
        return password is null ? null : peer with { Password = password };
    }

    /// <summary>Returns the password in a Secret, or null if the Secret is missing or invalid.</summary>
    private Password? ReadPassword(string secretName)
    {
        informers.PeerPasswords.Store.TryGet(new Api.Meta.ObjectKey(options.Namespace, secretName), out var secret);
        var text = secret?.Type == Secret.BasicAuth && secret.Data?.GetValueOrDefault("password") is { } encoded
            ? Encoding.UTF8.GetString(Convert.FromBase64String(encoded)) : "";
        return Password.IsValid(text) ? new Password(text) : null;
    }

    /// <summary>
    /// Reports the Secrets that yield no password. That includes those of sessions that keep their last password,
    /// because they would not survive a crash of the speaker.
    /// </summary>
    private void ReportMissingPasswords(
        IEnumerable<PeerDefinition> peers, Dictionary<PeerConnectionKey, DesiredSession> desired)
    {
        var previous = missingPasswordStatuses;
        var missing = (
            from peer in peers
            where peer.PasswordSecret is not null && ReadPassword(peer.PasswordSecret) is null
            let error = DescribeMissingPassword(peer)
            where error is not null
            select (Peer: peer, Error: error)).ToList();
        passwordErrors = [.. missing.Select(entry => entry.Error)];
        missingPasswordStatuses =
        [
            .. from entry in missing
               where !desired.ContainsKey(entry.Peer.ConnectionKey)
               select PeerStatus.Create(entry.Peer, PeerState.Idle) with
               {
                   LastError = DiagnosticText.FormatContinuation(entry.Error),
               },
        ];
        foreach (var status in missingPasswordStatuses.Where(
            status => !previous.Any(entry => entry.Peer == status.Peer)))
            Log.NoSession(logger, status.Peer, status.Address, status.LastError!);
    }

    /// <summary>Returns why a Secret yields no password, or null if the Secret has not been read yet.</summary>
    private Diagnostic? DescribeMissingPassword(PeerDefinition peer)
    {
        Diagnostic CreateError(string detail, string fix) => ValidationReason.UnknownReference.ToError(
            new ObjectId("BGPPeer", peer.Name), "spec.passwordSecret", detail, fix);

        var name = peer.PasswordSecret!;
        var key = new Api.Meta.ObjectKey(options.Namespace, name);
        var error = informers.PeerPasswords.FindReadError(key);
        if (error?.Reason == ApiErrorReason.Forbidden)
        {
            return CreateError(
                $"no permission to read Secret \"{name}\"",
                "Add it to the Helm value speaker.passwordSecrets.");
        }

        var isUnread = error is null && !informers.PeerPasswords.Store.TryGet(key, out _);
        if (isUnread && ClusterInformers.IsValidSecretName(name))
            return null;
        return CreateError(
            $"no valid password in Secret \"{name}\"",
            $"Create a {Secret.BasicAuth} Secret with a \"password\" key of 1 to 80 bytes.");
    }

    private void ReportUnresolvedPeers(NodeRoutes routes)
    {
        var previous = unresolvedStatuses;
        unresolvedStatuses =
        [
            .. routes.UnresolvedPeers.Select(entry => PeerStatus.Create(entry.Peer, PeerState.Idle) with
            {
                LastError = DiagnosticText.FormatContinuation(entry.Error),
                Problems = [new SessionProblem(BgpProblemKind.NodeAnnotation, entry.Error.Detail, entry.Error.Fix)],
            }),
        ];
        foreach (var status in unresolvedStatuses.Where(
            status => !previous.Any(entry => entry.Peer == status.Peer && entry.LastError == status.LastError)))
            Log.NoSession(logger, status.Peer, status.Address, status.LastError!);
    }

    /// <summary>Returns this node's Node object, or null if it is unknown. Any thread may call this method.</summary>
    private Node? FindNode() =>
        informers.Nodes.Store.TryGet(new Api.Meta.ObjectKey("", options.Node.Value), out var node) ? node : null;

    /// <summary>
    /// The default BGP Identifier, which is preferably the node's InternalIP. The value is cached for the lifetime of
    /// the process, because a change would reset all sessions.
    /// </summary>
    private uint RouterId
    {
        get
        {
            if (routerId is { } cached)
                return cached;
            var node = FindNode();
            var localAddresses = LocalAddressReader.Read(node);
            var candidates = LocalAddressReader.GetInternalIps(node).Concat(HostAddressReader.GetAddresses(node))
                .Where(address => !localAddresses.IsUnstable(address));
            var nameHash = SHA256.HashData(Encoding.UTF8.GetBytes(options.Node.Value));
            routerId = RouterIds.Select(candidates, BinaryPrimitives.ReadUInt32BigEndian(nameHash));
            return routerId.Value;
        }
    }
}
