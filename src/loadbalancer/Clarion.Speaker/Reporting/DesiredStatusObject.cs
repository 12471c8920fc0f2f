using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Client;
using Clarion.Model.Services;

namespace Clarion.Speaker.Reporting;

/// <summary>The desired content of this node's status object for a Service.</summary>
/// <param name="Owner">
/// The owner reference to this Node, or null if the Node is unknown. Deleting the Node garbage-collects the object.
/// </param>
/// <param name="Names">The interfaces (layer 2) or peers (BGP) to list in the status.</param>
internal sealed record DesiredStatusObject(
    string Namespace, string Node, OwnerReference? Owner, ServiceName Service, ImmutableArray<string> Names)
{
    /// <summary>
    /// Returns whether an object belongs to this node and this Service. The node and Service fields are immutable, so
    /// an object with other values must be replaced.
    /// </summary>
    public bool HasSameIdentity(IServiceStatus status)
    {
        var ownerUid = status.Metadata.OwnerReferences is [var owner, ..] ? owner.Uid : null;
        if (ownerUid != Owner?.Uid)
            return false;
        if (status.Announced is not { } reported)
            return true;
        return (reported.Node ?? Node) == Node
            && (reported.ServiceName ?? Service.Name) == Service.Name
            && (reported.ServiceNamespace ?? Service.Namespace) == Service.Namespace;
    }

    /// <summary>Returns whether an object's status already has the desired content.</summary>
    public bool IsUpToDate(IServiceStatus status) =>
        status.Announced is { } reported && reported.Node == Node && reported.ServiceName == Service.Name
        && reported.ServiceNamespace == Service.Namespace
        && status.Names.SequenceEqual(Names);

    /// <summary>
    /// Creates the object without a status. The status is written afterward through the status subresource.
    /// </summary>
    public TStatus CreateObject<TStatus>(StatusKind<TStatus> kind)
        where TStatus : class, IServiceStatus => kind.Create(new ObjectMeta()
    {
        GenerateName = kind.NamePrefix,
        Namespace = Namespace,
        Labels = new Dictionary<string, string>
        {
            [Labels.AnnouncingNode] = Labels.ToValue(Node),
            [Labels.AnnouncedServiceName] = Service.Name,
            [Labels.AnnouncedServiceNamespace] = Service.Namespace,
        },
        OwnerReferences = Owner is null ? null : [Owner],
    });

    public Patch CreateStatusPatch<TStatus>(StatusKind<TStatus> kind)
        where TStatus : class, IServiceStatus => Patch.Merge(new JsonObject
    {
        ["status"] = new JsonObject
        {
            ["node"] = Node,
            ["serviceName"] = Service.Name,
            ["serviceNamespace"] = Service.Namespace,
            [kind.NamesField] = new JsonArray([.. Names.Select(kind.ToItem)]),
        },
    }) with { Subresource = "status" };
}
