using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Caching;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Building;
using Clarion.Translation.Ingresses.Classes;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Steps;

/// <summary>Translates the Ingresses into one listener for each host.</summary>
/// <remarks>
/// Each stage has a folder in <c>Ingresses</c>, and uses only the results of the earlier stages:
/// <list type="number">
/// <item><c>Parsing</c> and <c>Admission</c> turn an Ingress into hosts, paths and settings, and resolve its
/// references (<see cref="IngressState"/>).</item>
/// <item><c>Ordering</c> merges the Ingresses of a host into ordered locations (<see cref="MergedHost"/>).</item>
/// <item><c>Linking</c> searches those for authorization servers and canaries (<see cref="HostLinks"/>).</item>
/// <item><c>Building</c> creates the rules of the host (<see cref="IngressHost"/>), and copies them to its aliases
/// (<see cref="AliasedHost"/>).</item>
/// </list>
/// </remarks>
internal sealed class IngressSteps
{
    public IngressSteps(
        StepCache cache, TrackedObjects objects, SelectionSteps selected, AdmissionSteps admitted,
        ReferenceSteps references)
    {
        Classes = cache.ForEach(selected.IngressClasses, (_, ingressClass) => new IngressClassState(
            new IngressClassService(ingressClass, objects.ComponentNamespace, objects.FindService),
            selected.FindServingClass, objects, references.Policies));
        PortRequests = cache.ForEach(Classes, (_, state) => state.Service.PortRequest);
        ExposedClasses = cache.ForEach(Classes, (_, state) => new ExposedClass(state, objects, references.Backends));

        Ingresses = cache.ForEach(objects.Ingresses, (key, ingress) =>
        {
            var requestedClass = selected.GetRequestedClass(ingress);
            if (selected.FindServingClass(requestedClass) is not { Metadata.Name: var className })
                return null;
            var rejection = admitted.FindRejection(new ResourceId(IngressNames.Kind, key));
            return new IngressState(
                ingress, GetClass(className), requestedClass!, rejection, references.Policies, objects,
                references.Backends);
        });

        var uses = cache.CreateIndex<HostKey, HostUse>().From(Ingresses, HostUse.GetAll);
        var users = new HostUsers(key => uses[key]);
        var hostsWithDefaultBackend = cache.OnDemand((HostKey key) => users.Merge(key));
        var merged = cache.ForEach(uses, (key, _) =>
            key.Host.Length > 0 ? users.Merge(key) : users.MergeCatchAll(key, hostsWithDefaultBackend.Find));
        var search = new HostSearch(users, selected.GetIngressClassNames, merged.Find, objects.Tenancy);
        Hosts = cache.ForEach(merged, (key, host) => new IngressHost(
            GetClass(key.ClassName),
            host,
            HostLinks.Resolve(host, name => search.FindInAllClasses(key with { Host = name })),
            () => merged.Find(key with { Host = HostKey.GetWildcard(key.Host) })));
        Hostnames = cache.ForEach(uses, (key, _) =>
            new AliasedHost(key.Host, [.. users.GetWithAlias(key)], name => Hosts.Find(key with { Host = name })));
    }

    public Table<ObjectKey, IngressClassState> Classes { get; }

    public Table<ObjectKey, PortRequest> PortRequests { get; }

    public Table<ObjectKey, ExposedClass> ExposedClasses { get; }

    public Table<ObjectKey, IngressState> Ingresses { get; }

    /// <summary>The hosts that the specs of the Ingresses name.</summary>
    public Table<HostKey, IngressHost> Hosts { get; }

    /// <summary>The final listeners of the hosts and the aliases.</summary>
    public Table<HostKey, AliasedHost> Hostnames { get; }

    private IngressClassState GetClass(string name) => Classes.Find(new ObjectKey("", name))!;
}
