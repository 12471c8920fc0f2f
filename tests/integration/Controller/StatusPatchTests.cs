using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Controller.Writing;

namespace Clarion.Tests.Integration.Controller;

public sealed class StatusPatchTests
{
    private const string Before = "2026-01-01T00:00:00Z";
    private const string Now = "2026-01-02T00:00:00Z";

    [Theory]
    [InlineData("10.0.0.1", "True", Before)]
    [InlineData("10.0.0.2", "True", Now)]
    [InlineData("10.0.0.1", "False", Now)]
    public void The_condition_holds_since_the_address_came(string wanted, string status, string since)
    {
        var service = new Service
        {
            Status = new()
            {
                LoadBalancer = new() { Ingress = [new() { Ip = "10.0.0.1" }] },
                Conditions =
                [
                    new()
                    {
                        Type = "clarion-lb.dev/AddressAllocated",
                        Status = "True",
                        LastTransitionTime = DateTimeOffset.Parse(Before, null),
                    },
                ],
            },
        };
        var condition = new Clarion.Api.Meta.Condition { Type = "clarion-lb.dev/AddressAllocated", Status = status };
        var patch = StatusPatch.Of(service, new("first", [wanted], condition), DateTimeOffset.Parse(Now, null));
        var written = JsonNode.Parse(patch.Body.Span)!["status"]!["conditions"]![0]!;
        Assert.Equal(since, (string?)written["lastTransitionTime"]);
    }
}
