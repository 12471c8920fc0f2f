using Clarion.Api.Gateways;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests the route status that other controllers see after each write.</summary>
public sealed class DesiredStatusTests
{
    [Fact]
    public void Stale_parent_is_removed_in_the_same_write_that_adds_the_new_parent()
    {
        // external-dns reads the section name from the status and would keep the DNS record of a stale parent.
        var current = new RouteStatus([CreateParentStatus("http", "example.com/other"), CreateParentStatus("http")]);
        var merged = StatusMerger.Merge(current, [CreateParentStatus("https")], DateTimeOffset.UnixEpoch);
        Assert.Equal(
            ["example.com/other http True", $"{ControllerNames.Gateway} https True"],
            merged.Parents!.Select(parent =>
                $"{parent.ControllerName} {parent.ParentRef.SectionName} {parent.Conditions.Single().Status}"));
    }

    private static RouteParentStatus CreateParentStatus(
        string section, string controller = ControllerNames.Gateway) =>
        new RouteParentStatus(new ParentReference("front", SectionName: section), controller,
            [new Api.Meta.Condition() { Type = "Accepted", Status = "True" }]);
}
