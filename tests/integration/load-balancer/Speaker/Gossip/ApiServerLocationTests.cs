using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.Primitives;
using Clarion.Speaker.Gossip;

namespace Clarion.Tests.Integration.Speaker.Gossip;

/// <summary>Tests whether the API server can be the tiebreaker for the speakers on nodes 1 and 2.</summary>
public sealed class ApiServerLocationTests
{
    [Theory]
    [InlineData("10.0.0.9", null, true)]
    [InlineData("10.0.0.3", 3, true)]
    [InlineData("10.0.0.1", null, false)]
    [InlineData("10.0.0.9", 2, false)]
    public void API_server_is_independent_unless_it_runs_on_a_member(string server, int? controlPlane, bool expected)
    {
        var nodes = Enumerable.Range(1, 3).Select(number => new Node
        {
            Metadata = new ObjectMeta
            {
                Name = $"n{number}",
                Labels = number == controlPlane
                    ? new Dictionary<string, string> { ["node-role.kubernetes.io/control-plane"] = "" }
                    : null,
            },
            Status = new NodeStatus(Addresses: [new NodeAddress { Address = $"10.0.0.{number}" }]),
        });
        var slice = new EndpointSlice { Endpoints = [new Endpoint { Addresses = [server] }] };

        Assert.Equal(expected, ApiServerLocation.IsIndependent([new NodeName("n1"), new NodeName("n2")], nodes, slice));
    }
}
