using System.Diagnostics.CodeAnalysis;
using Clarion.Api.Core;
using Clarion.Inputs;
using Clarion.Ipam;
using Clarion.Kubernetes.Informers;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Allocating;

/// <summary>
/// What the API says as events of the allocator: first everything there is, then <see cref="Synced"/>, then what
/// changes. One loop owns it.
/// </summary>
internal sealed class AllocationWatch : IDisposable
{
    private readonly ConfigurationWatch configurations;
    private readonly string loadBalancerClass;
    private readonly Action notify;
    private readonly Subscription<Service> services;
    private readonly Subscription<Namespace> namespaces;
    private Configuration? configuration;
    private bool isSynced;

    /// <param name="loadBalancerClass">Only Services of this class are ours; empty: those without one.</param>
    /// <param name="notify">Called when there may be something to take; must not block.</param>
    public AllocationWatch(
        ControllerInformers informers, ConfigurationWatch configurations, string loadBalancerClass, Action notify)
    {
        (this.configurations, this.loadBalancerClass, this.notify) = (configurations, loadBalancerClass, notify);
        configurations.Changed += notify;
        services = informers.Services.Subscribe(notify);
        namespaces = informers.Namespaces.Subscribe(notify);
    }

    /// <summary>Takes the next event; a <see cref="ServiceChanged"/> with the object that it was read from.</summary>
    public bool TryTake([NotNullWhen(true)] out AllocatorEvent? input, out Service? service)
    {
        (input, service) = (null, null);
        if (configurations.Current is { } next && !ReferenceEquals(next, configuration))
        {
            input = new ConfigurationChanged(configuration = next);
        }
        else if (namespaces.TryTake(out var space))
        {
            input = AllocatorEvents.Of(space);
        }
        else if (services.TryTake(out var change))
        {
            (input, service) = (AllocatorEvents.Of(change, loadBalancerClass), change.After);
        }
        else if (!isSynced && configuration is not null && services.IsSynced && namespaces.IsSynced)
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
    }
}
