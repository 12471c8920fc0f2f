using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Distribution.Server;
using Clarion.GatewayController.Certificates;
using Clarion.Hosting.Loops;
using Clarion.Hosting.Memory;
using Clarion.Kubernetes.Client;
using Clarion.Translation;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController;

/// <summary>
/// Translates the Gateway API objects whenever one changes, and publishes the snapshot to the proxies. The loop runs on
/// every replica, but only the leader allocates proxy ports.
/// </summary>
internal sealed class TranslationLoop(
    GatewayInformers informers, SnapshotSource source, ProxyCredentialProvisioner credentials, TimeProvider time,
    ILogger logger)
{
    /// <summary>
    /// The minimum time between translations. The first change is translated immediately, and later changes within this
    /// interval are batched.
    /// </summary>
    private static readonly TimeSpan DebounceInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>How often to check whether the initial sync is complete.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The minimum time between two translations that only update the message of a write error.</summary>
    private static readonly TimeSpan ErrorRefreshInterval = TimeSpan.FromSeconds(30);

    private readonly LastValidCertificates lastValidCertificates = new();
    private readonly Translator translator = new();
    private readonly HeapTrimmer heap = new(time);
    private ProxyPortAllocator ports = new();
    private ProxyEndpointSlices? slices;
    private volatile CompletedTranslation? latest;
    private volatile Dictionary<ObjectKey, string> writeErrorsByService = [];

    /// <summary>The version of <see cref="writeErrorsByService"/> that the translation reads.</summary>
    private Dictionary<ObjectKey, string> translatedErrors = [];

    private Dictionary<(string Kind, ObjectKey Key), ApiError> firstTimeouts = [];
    private LoopSignal? signal;
    private bool isLeader;
    private bool hasAllocatedPorts;
    private Instant nextErrorRefresh = new(long.MinValue);

    /// <summary>The trust that the operator has declared. The value must not change while the loop runs.</summary>
    public TrustOptions Trust { get; set; } = TrustOptions.Default;

    /// <summary>The default class of the Services, or null. The value must not change while the loop runs.</summary>
    public string? DefaultLoadBalancerClass { get; set; }

    /// <summary>Called after <see cref="Current"/> changes. The callback must not block.</summary>
    public Action? OnChange { get; set; }

    /// <summary>The latest translation, or null before the initial sync. Safe to read from any thread.</summary>
    public CompletedTranslation? Latest => latest;

    /// <summary>The result of <see cref="Latest"/>.</summary>
    public TranslationResult? Current => latest?.Result;

    /// <summary>The latest result if this replica allocated its proxy ports as the leader, or null otherwise.</summary>
    public TranslationResult? LeaderResult => latest is { IsFromLeader: true } translation ? translation.Result : null;

    /// <summary>Builds and verifies signed EndpointSlices. It is set before the first translation.</summary>
    public ProxyEndpointSlices Slices => slices!;

    public Instant? LastIteration => Volatile.Read(ref signal)?.LastIteration;

    /// <summary>
    /// Whether this replica allocates proxy ports. Other replicas read the ports from the leader's EndpointSlices.
    /// </summary>
    public bool IsLeader
    {
        set
        {
            Volatile.Write(ref isLeader, value);
            Volatile.Read(ref signal)?.Set();
        }
    }

    /// <summary>
    /// Replaces the errors of the writes that expose Gateways and IngressClasses, whose statuses report them. Each
    /// translation retries the writes, so a changed message causes one at most per <see cref="ErrorRefreshInterval"/>.
    /// </summary>
    public void SetWriteErrors(ConcurrentDictionary<(string Kind, ObjectKey Key), ApiError> errors)
    {
        var entries = errors.ToArray();
        firstTimeouts = entries.Where(entry => entry.Value.Reason == ApiErrorReason.Timeout)
            .ToDictionary(entry => entry.Key, entry => firstTimeouts.GetValueOrDefault(entry.Key, entry.Value));
        var next = new Dictionary<ObjectKey, string>();
        foreach (var ((kind, key), error) in entries.Where(IsRejection).OrderBy(entry => entry.Key))
        {
            var message = DescribeWriteError(kind, key.Name, error);
            if (kind == Kinds.Service.Kind)
                next[key] = message;
            else if (kind == Kinds.EndpointSlice.Kind)
                next.TryAdd(key with { Name = ProxyEndpointSlices.GetServiceName(key.Name) }, message);
        }

        var previous = writeErrorsByService;
        writeErrorsByService = next;
        if (next.Count != previous.Count || !next.Keys.All(previous.ContainsKey))
            Volatile.Read(ref signal)?.Set();

        // An outage of the API server is not a rejection. An admission webhook that is unreachable (500) or that
        // repeatedly does not respond in time is one.
        bool IsRejection(KeyValuePair<(string Kind, ObjectKey Key), ApiError> entry) => entry.Value.Reason switch
        {
            ApiErrorReason.Internal => true,
            ApiErrorReason.Timeout => !ReferenceEquals(firstTimeouts[entry.Key], entry.Value),
            _ => !entry.Value.IsTransient,
        };
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        slices ??= new ProxyEndpointSlices(await credentials.CreateSignerAsync(cancellationToken));
        using var loopSignal = new LoopSignal(time);
        Volatile.Write(ref signal, loopSignal);
        using var inputs = new InformerSource(informers, loopSignal.Set);
        var loader = new InputLoader(inputs, OpenSslCertificateReader.Parser, informers.ComponentNamespace)
        {
            LastValid = lastValidCertificates,
        };
        var isFirst = true;
        while (true)
        {
            // Poll during the initial sync, because no event reports that a CRD is absent.
            if (informers.Unsynced.Any())
            {
                await loopSignal.WaitAsync(Instant.Now(time) + PollInterval, cancellationToken);
                continue;
            }

            var changes = inputs.TakeChanges();
            AddWriteErrorChanges(changes);
            changes.AffectsProxyPorts |= Volatile.Read(ref isLeader) != hasAllocatedPorts;

            // A certificate can expire without any change to an object. The loop wakes up at least once per second.
            var hasExpiry = time.GetUtcNow() > Current?.ValidUntil;
            if (isFirst || changes.Objects.Count > 0 || changes.AffectsProxyPorts || hasExpiry)
            {
                if (Translate(inputs, loader, isFirst ? null : changes))
                    await Task.Delay(DebounceInterval, time, cancellationToken);
                isFirst = false;
            }

            heap.TrimIfDue(Current?.Parts.PartCount ?? 0);
            await loopSignal.WaitAsync(null, cancellationToken);
        }
    }

    /// <param name="changes">The changes since the last call, or null to start over.</param>
    /// <returns>Whether there is a new result.</returns>
    private bool Translate(InformerSource inputs, InputLoader loader, TranslationChanges? changes)
    {
        var objects = Trust.ApplyTo(loader.Load()) with
        {
            Now = time.GetUtcNow(),
            SessionSecret = credentials.SessionSecret,
            DefaultLoadBalancerClass = DefaultLoadBalancerClass,
            FindServiceWriteError = service => translatedErrors.GetValueOrDefault(service),
            AllocateProxyPorts = requests => AllocatePorts(requests, inputs),
            FindProxyPort = (gateway, port) => ports.Find(gateway, port),
        };
        var result = translator.Update(objects, changes);
        inputs.RemoveUnused(translator);
        loader.RemoveUnused(translator.UsesIngressCertificate);

        // A policy fails closed while its objects are loading. After a restart, that must not replace the working
        // configuration of the proxies. Each loaded object causes another translation.
        if (Current is null && (informers.NamedSecrets.IsLoading || informers.NamedConfigMaps.IsLoading
            || informers.OpaqueTlsSecrets.IsLoading))
            return false;
        source.Publish(result.Parts);
        var previous = latest;
        latest = new CompletedTranslation(objects, result, hasAllocatedPorts);
        if (previous is null)
            Log.InitialSyncComplete(logger, result.Gateways.Count, result.Routes.Count);
        else if (ReferenceEquals(result, previous.Result) && previous.IsFromLeader == hasAllocatedPorts)
            return false;
        OnChange?.Invoke();
        return true;
    }

    private void AddWriteErrorChanges(TranslationChanges changes)
    {
        var errors = writeErrorsByService;
        var services = errors.Keys.Union(translatedErrors.Keys)
            .Where(key => errors.GetValueOrDefault(key) != translatedErrors.GetValueOrDefault(key)).ToList();
        if (services.Count == 0)
            return;
        if (services.TrueForAll(key => errors.ContainsKey(key) && translatedErrors.ContainsKey(key)))
        {
            if (Instant.Now(time) < nextErrorRefresh)
                return;
            nextErrorRefresh = Instant.Now(time) + ErrorRefreshInterval;
        }

        translatedErrors = errors;
        foreach (var key in services)
            changes.Add(Kinds.Service.Kind, key);
    }

    /// <summary>Omits the object's name, so that the CLI can merge the equal rejections of many Gateways.</summary>
    private static string DescribeWriteError(string kind, string name, ApiError error)
    {
        if (error.Reason == ApiErrorReason.Timeout)
            return $"Writes of the generated {kind} time out, which an admission webhook can cause.";
        var cause = error.ServerMessage?.Replace($" \"{name}\"", "", StringComparison.Ordinal);
        return $"The API server rejects the generated {kind}: {(cause ?? error.Message).TrimEnd('.')}.";
    }

    private void AllocatePorts(IReadOnlyCollection<PortRequest> requests, InformerSource inputs)
    {
        var isLeaderNow = Volatile.Read(ref isLeader);

        // Followers, and a leader at the start of its term, restore the allocations from the signed slices.
        if (!isLeaderNow || !hasAllocatedPorts)
        {
            ports = new ProxyPortAllocator();
            foreach (var request in requests)
            {
                foreach (var slice in inputs.GetEndpointSlices(request.Service))
                {
                    if (Slices.HasValidSignature(request.Gateway, slice))
                        ports.Restore(request.Owner, slice);
                }
            }
        }

        if (isLeaderNow)
            ports.Allocate(requests.SelectMany(request => request.Ports, (request, port) => (request.Owner, port)));
        hasAllocatedPorts = isLeaderNow;
    }
}

/// <summary>The input and the result of a translation.</summary>
/// <param name="Objects">The input. Its lists are immutable, but only the loop may call its lookup functions.</param>
/// <param name="IsFromLeader">Whether this replica allocated the proxy ports as the leader.</param>
internal sealed record CompletedTranslation(GatewayObjects Objects, TranslationResult Result, bool IsFromLeader);
