using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Controller.StatusUpdates;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Controller.Allocation;

/// <summary>
/// Ensures that a new leader sees every address that earlier leaders assigned. The informer cache lags behind the API
/// server, so this class lists the Services and waits until the cache contains the same addresses.
/// </summary>
internal sealed class CacheSync(
    Informer<Service> services, KubernetesClient client, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// The number of cache checks before the Services are listed again. A listed Service may have been deleted since,
    /// and would then never appear in the cache.
    /// </summary>
    private const int MaxPollsPerList = 50;

    /// <summary>Gets or sets the error from the last attempt to list the Services, or null if there was none.</summary>
    public string? LastError { get; set; }

    /// <summary>Waits until the informer cache has caught up with the API server.</summary>
    public async Task WaitForCatchUpAsync(CancellationToken cancellationToken)
    {
        await services.WaitForSyncAsync(cancellationToken);
        while (true)
        {
            var cacheBeforeList = services.Store;
            var listResult = await client.ListTrimmedAsync(Kinds.Service, ListQuery.All, Trim, cancellationToken);
            var servicesWithAddress = listResult.TryGet(out var list, out var error)
                ? list.Items.Where(HasAddress).ToList()
                : null;
            RecordError(error?.Message);
            for (var poll = 0; poll < MaxPollsPerList; poll++)
            {
                if (servicesWithAddress is not null
                    && servicesWithAddress.TrueForAll(service => IsCacheCurrent(service, cacheBeforeList)))
                    return;
                await Task.Delay(PollInterval, time, cancellationToken);
            }
        }
    }

    private void RecordError(string? error)
    {
        if (error is not null && error != LastError)
            Log.ServiceListFailed(logger, error);
        LastError = error;
    }

    private static Service Trim(Service service) => new()
    {
        Metadata = service.Metadata with { Labels = null, Annotations = null, OwnerReferences = null },
        Status = service.Status with { Conditions = null },
    };

    private static bool HasAddress(Service service) => service.Status.LoadBalancer.Ingress is { Count: > 0 };

    /// <summary>
    /// Returns whether the cache has the same addresses for a listed Service. A Service that was cached before the list
    /// request and has been deleted since also counts as up to date.
    /// </summary>
    private bool IsCacheCurrent(Service listed, Store<Service> cacheBeforeList)
    {
        var key = listed.Metadata.Key;
        var uid = listed.Metadata.Uid;
        return services.Store.TryGet(key, out var cached) && cached.Metadata.Uid == uid
            ? DesiredServiceStatus.GetIngressAddresses(cached).SequenceEqual(
                DesiredServiceStatus.GetIngressAddresses(listed))
            : cacheBeforeList.TryGet(key, out var previous) && previous.Metadata.Uid == uid;
    }
}
