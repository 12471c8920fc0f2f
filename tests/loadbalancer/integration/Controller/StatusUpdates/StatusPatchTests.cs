using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Controller.StatusUpdates;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

public sealed class StatusPatchTests
{
    private const string PreviousTransitionTime = "2026-01-01T00:00:00Z";
    private const string Now = "2026-01-02T00:00:00Z";

    [Theory]
    [InlineData("10.0.0.1", "True", PreviousTransitionTime)]
    [InlineData("10.0.0.2", "True", Now)]
    [InlineData("10.0.0.1", "False", Now)]
    public void Condition_transition_time_changes_only_when_the_IP_or_status_changes(
        string desiredIp, string status, string expectedTime)
    {
        var service = new Service
        {
            Status = new ServiceStatus()
            {
                LoadBalancer = new LoadBalancerStatus() { Ingress = [new LoadBalancerIngress() { Ip = "10.0.0.1" }] },
                Conditions =
                [
                    new Api.Meta.Condition()
                    {
                        Type = "clarion-lb.dev/AddressAllocated",
                        Status = "True",
                        LastTransitionTime = DateTimeOffset.Parse(PreviousTransitionTime, null),
                    },
                ],
            },
        };
        var condition = new Clarion.Api.Meta.Condition { Type = "clarion-lb.dev/AddressAllocated", Status = status };
        var patch = StatusPatch.Create(
            service, new DesiredServiceStatus("first", [desiredIp], condition), DateTimeOffset.Parse(Now, null));
        var patchedCondition = JsonNode.Parse(patch.Body.Span)!["status"]!["conditions"]![0]!;
        Assert.Equal(expectedTime, (string?)patchedCondition["lastTransitionTime"]);
    }
}
