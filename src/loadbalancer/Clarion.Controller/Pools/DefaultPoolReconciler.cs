using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Admission;
using Clarion.Model.Services;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Pools;

/// <summary>
/// Maintains an IPAddressPool and an L2Advertisement for <see cref="ControllerOptions.Addresses"/>. Helm cannot create
/// them, because their CRDs are part of the same release. A label marks the two objects, and an object without that
/// label is never changed. If the option is removed, which may be an accident, both stay, and the pool gets
/// <see cref="Annotations.Unmaintained"/>.
/// </summary>
/// <remarks>
/// Only the leader writes, but every controller validates its option. A new pod with invalid ranges therefore never
/// becomes ready, so the rollout stops and the previous pool stays in effect.
/// </remarks>
internal sealed class DefaultPoolReconciler(
    ControllerInformers informers, KubernetesClient client, ControllerOptions options, Func<bool> isLeader,
    TimeProvider time, ILogger logger)
{
    private const string Name = "clarion";

    /// <summary>The time between passes, which also limits the rate of retries.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private readonly bool isWanted = !options.Addresses.IsEmpty;

    private readonly ObjectMeta metadata = new()
    {
        Name = Name,
        Namespace = options.Namespace,
        Labels = new Dictionary<string, string> { [Labels.ManagedBy] = Labels.ManagedByController },
        Annotations = new Dictionary<string, string>
        {
            ["kubernetes.io/description"] = "Clarion created this object for the Helm value \"addresses\".",
        },
    };

    private volatile string? writeError;

    /// <summary>Returns why the option cannot be applied, or null. Call it on any thread after the sync.</summary>
    public string? FindError() => Validate() ?? writeError;

    /// <summary>Runs until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Interval, time);
        string? loggedError = null;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (!informers.Required.All(informer => informer.IsSynced))
                continue;
            var error = Validate();
            writeError = error is null && isLeader() ? await WriteAsync(cancellationToken) : null;
            error ??= writeError;
            if (error is not null && error != loggedError)
                Log.DefaultPoolFailed(logger, error);
            loggedError = error;
        }
    }

    private static bool IsOwned(IObject stored) =>
        stored.Metadata.Labels?.GetValueOrDefault(Labels.ManagedBy) == Labels.ManagedByController;

    private T? Find<T>(Informer<T> informer)
        where T : class, IObject => informer.Store.TryGet(metadata.Key, out var stored) ? stored : null;

    /// <summary>Returns the desired pool, with the fields that the operator has set on the stored one.</summary>
    private IPAddressPool CreatePool(IPAddressPool? stored)
    {
        var pool = stored ?? new IPAddressPool { Metadata = metadata };
        return pool with { Spec = pool.Spec with { Addresses = options.Addresses } };
    }

    /// <summary>Applies the rules of the admission webhook, which may be unavailable, to the pending write.</summary>
    private string? Validate()
    {
        if (!isWanted)
            return null;
        var pool = Find(informers.Configuration.Pools);
        var advertisement = Find(informers.Configuration.L2Advertisements);
        if (pool is not null && !IsOwned(pool))
            return DescribeNameConflict(Kinds.IPAddressPool.Kind);
        if (advertisement is not null && !IsOwned(advertisement))
            return DescribeNameConflict(Kinds.L2Advertisement.Kind);
        if (options.Addresses.SequenceEqual(pool?.Spec.Addresses ?? []))
            return null;

        var write = new ProposedWrite(Kinds.IPAddressPool.Kind, pool, CreatePool(pool));
        var services = informers.Services.Store.Objects
            .Where(service => ServiceParser.IsManaged(service, options.LoadBalancerClass));
        var result = AdmissionValidator.Validate(
            write, options.Namespace, informers.Configuration.ReadInput(), services);
        return result.Errors.FirstOrDefault()?.ToString();
    }

    private string DescribeNameConflict(string kind) =>
        $"{kind} {metadata.Key} is not managed by Clarion. Remove the value, or give that object another name.";

    /// <summary>Adds or removes <see cref="Annotations.Unmaintained"/>, which causes a warning.</summary>
    private async Task<ApiError?> MarkPoolAsync(CancellationToken cancellationToken)
    {
        if (Find(informers.Configuration.Pools) is not { } pool || !IsOwned(pool))
            return null;
        var mark = isWanted ? null : "true";
        if (pool.Metadata.Annotations?.GetValueOrDefault(Annotations.Unmaintained) == mark)
            return null;
        var patch = Patch.Merge(new JsonObject
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotations.Unmaintained] = mark } },
        });
        return (await client.PatchAsync(Kinds.IPAddressPool, metadata.Key, patch, cancellationToken)).Error;
    }

    private async Task<string?> WriteAsync(CancellationToken cancellationToken)
    {
        if (!isWanted)
            return (await MarkPoolAsync(cancellationToken))?.Message;
        var error = await WriteAsync(
            informers.Configuration.Pools, Kinds.IPAddressPool, CreatePool(null), "addresses",
            pool => pool.Spec.Addresses, cancellationToken);
        // The advertisement must not be created for another pool of the same name, which the cache may still lack.
        if (error is not null)
            return error.Message;

        var advertisement = new L2Advertisement
        {
            Metadata = metadata,
            Spec = new L2AdvertisementSpec { IpAddressPools = [Name] },
        };
        error = await WriteAsync(
            informers.Configuration.L2Advertisements, Kinds.L2Advertisement, advertisement, "ipAddressPools",
            item => item.Spec.IpAddressPools, cancellationToken);
        return (error ?? await MarkPoolAsync(cancellationToken))?.Message;
    }

    /// <summary>Creates or corrects one object.</summary>
    /// <param name="field">The only field of <c>spec</c> to correct. The operator can set the others.</param>
    /// <param name="getField">Returns the value of that field.</param>
    private async Task<ApiError?> WriteAsync<T>(
        Informer<T> informer, ObjectKind<T> kind, T desired, string field, Func<T, IReadOnlyList<string>?> getField,
        CancellationToken cancellationToken)
        where T : class, IObject
    {
        if (Find(informer) is not { } stored)
            return Report("Created", await client.CreateAsync(kind, desired, cancellationToken));
        var values = getField(desired)!;
        if (!IsOwned(stored) || values.SequenceEqual(getField(stored) ?? []))
            return null;
        var patch = Patch.Merge(new JsonObject
        {
            ["metadata"] = new JsonObject { ["resourceVersion"] = stored.Metadata.ResourceVersion },
            ["spec"] = new JsonObject { [field] = new JsonArray([.. values.Select(value => (JsonNode)value)]) },
        });
        return Report("Updated", await client.PatchAsync(kind, metadata.Key, patch, cancellationToken));

        ApiError? Report<TResult>(string action, ApiResult<TResult> result)
            where TResult : notnull
        {
            if (result.Error is null)
                Log.DefaultPoolApplied(logger, action, kind.Kind, Name);
            return result.Error;
        }
    }
}
