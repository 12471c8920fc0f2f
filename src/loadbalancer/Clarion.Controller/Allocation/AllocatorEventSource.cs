using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Core;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Allocation;

/// <summary>
/// Converts configuration, Namespace, SpeakerReport and Service changes into allocator events: first the existing
/// objects, then <see cref="Synced"/>, then later changes. It is not thread-safe: one loop owns it.
/// </summary>
internal sealed class AllocatorEventSource : IDisposable
{
    private readonly ConfigurationMonitor configurations;
    private readonly string loadBalancerClass;
    private readonly Action notify;
    private readonly Subscription<Service> services;
    private readonly Subscription<Namespace> namespaces;
    private readonly NodeNetworkSource networks;
    private Configuration? configuration;
    private bool isSynced;

    /// <param name="loadBalancerClass">
    /// The <c>spec.loadBalancerClass</c> of the Services to manage, or empty to manage Services without a class.
    /// </param>
    /// <param name="notify">Called when an event may be available. It must not block.</param>
    public AllocatorEventSource(
        ControllerInformers informers, ConfigurationMonitor configurations, string loadBalancerClass, Action notify)
    {
        this.configurations = configurations;
        this.loadBalancerClass = loadBalancerClass;
        this.notify = notify;
        configurations.Changed += notify;
        services = informers.Services.Subscribe(notify);
        namespaces = informers.Namespaces.Subscribe(notify);
        networks = new NodeNetworkSource(informers.SpeakerReports, notify);
    }

    /// <summary>Gets the time at which an event becomes available without a notification, or null.</summary>
    public Instant? NextDeadline => networks.NextDeadline;

    /// <summary>
    /// Takes the next event, if there is one. For <see cref="ServiceChanged"/>, it also returns the Service that the
    /// event was parsed from.
    /// </summary>
    public bool TryTake(Instant now, [NotNullWhen(true)] out AllocatorEvent? input, out Service? service)
    {
        input = null;
        service = null;
        if (configurations.Current is { } next && !ReferenceEquals(next, configuration))
        {
            configuration = next;
            input = new ConfigurationChanged(next);
        }
        else if (namespaces.TryTake(out var namespaceChange))
        {
            input = AllocatorEvents.FromChange(namespaceChange);
        }
        else if (networks.Take(now) is { } networkChange)
        {
            input = networkChange;
        }
        else if (services.TryTake(out var change))
        {
            input = AllocatorEvents.FromChange(change, loadBalancerClass);
            service = change.After;
        }
        else if (!isSynced && configuration is not null && services.IsSynced && namespaces.IsSynced
            && networks.TryCompleteSync(now))
        {
            isSynced = true;
            input = new Synced();
        }

        return input is not null;
    }

    public void Dispose()
    {
        configurations.Changed -= notify;
        services.Dispose();
        namespaces.Dispose();
        networks.Dispose();
    }
}
