using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Speaker.Reporting;

namespace Clarion.Tests.Integration.Speaker.Reporting;

/// <summary>Tests which ServiceL2Status objects of a Service are created, updated and deleted.</summary>
public sealed class StatusChangesTests
{
    private static readonly OwnerReference NodeReference =
        new() { ApiVersion = "v1", Kind = "Node", Name = "n1", Uid = "u1" };

    private static readonly DesiredStatusObject DesiredStatus = new(
        "metallb-system", "n1", NodeReference, new Model.Services.ServiceName("ns", "web"), []);

    [Fact]
    public void Status_is_created_when_an_announced_Service_has_none()
    {
        var changes = StatusChanges<ServiceL2Status>.Compute([], true, DesiredStatus);

        Assert.True(changes.ShouldCreate);
        Assert.Null(changes.ToPatch);
        Assert.Empty(changes.ToDelete);
    }

    [Fact]
    public void Status_is_unchanged_when_it_is_up_to_date()
    {
        var changes = StatusChanges<ServiceL2Status>.Compute(
            [CreateStatus("l2-a", "eth0")], true, DesiredStatus with { Names = ["eth0"] });

        Assert.Equal((false, null), (changes.ShouldCreate, changes.ToPatch));
        Assert.Empty(changes.ToDelete);
    }

    [Fact]
    public void Status_is_updated_in_place_when_it_is_empty_or_has_different_interfaces()
    {
        var outdated = CreateStatus("l2-a", "eth0");
        var empty = CreateStatus("l2-a") with { Status = null };

        var desired = DesiredStatus with { Names = ["eth1"] };
        Assert.Same(outdated, StatusChanges<ServiceL2Status>.Compute([outdated], true, desired).ToPatch);
        Assert.Same(empty, StatusChanges<ServiceL2Status>.Compute([empty], true, DesiredStatus).ToPatch);
    }

    [Fact]
    public void Statuses_are_deleted_when_they_are_duplicates_or_not_owned_by_the_current_Node()
    {
        var current = CreateStatus("l2-b");
        var orphaned = CreateStatus("l2-a") with
        {
            Metadata = CreateStatus("l2-a").Metadata with { OwnerReferences = null },
        };
        var duplicate = CreateStatus("l2-c");
        var changes = StatusChanges<ServiceL2Status>.Compute([duplicate, current, orphaned], true, DesiredStatus);

        Assert.False(changes.ShouldCreate);
        Assert.Equal(["l2-a", "l2-c"], changes.ToDelete.Select(status => status.Metadata.Name));
    }

    [Fact]
    public void Status_is_recreated_when_an_immutable_field_is_wrong()
    {
        var statusWithWrongNode = CreateStatus("l2-a") with { Status = new ServiceL2StatusStatus() { Node = "n2" } };
        var changes = StatusChanges<ServiceL2Status>.Compute([statusWithWrongNode], true, DesiredStatus);

        Assert.True(changes.ShouldCreate);
        Assert.Equal([statusWithWrongNode], changes.ToDelete);
    }

    [Fact]
    public void Only_the_stale_statuses_of_this_node_are_deleted()
    {
        var ownStatus = CreateStatus("l2-a");
        var foreignStatus = CreateStatus("l2-b", node: "n2");
        StatusChanges<ServiceL2Status> GetChanges(bool? isAnnounced) =>
            StatusChanges<ServiceL2Status>.Compute([ownStatus, foreignStatus], isAnnounced, DesiredStatus);

        Assert.Empty(GetChanges(true).ToDelete);
        Assert.Equal([ownStatus], GetChanges(false).ToDelete);
        Assert.Empty(GetChanges(null).ToDelete);
    }

    private static ServiceL2Status CreateStatus(string name, string? @interface = null, string node = "n1") => new()
    {
        Metadata = new ObjectMeta()
        {
            Name = name,
            Namespace = "metallb-system",
            Labels = new Dictionary<string, string> { ["metallb.io/node"] = node },
            OwnerReferences = [NodeReference],
        },
        Status = new ServiceL2StatusStatus()
        {
            Node = node,
            ServiceName = "web",
            ServiceNamespace = "ns",
            Interfaces = @interface is null ? null : [new InterfaceInfo() { Name = @interface }],
        },
    };
}
