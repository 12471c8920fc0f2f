using Clarion.Api.Gateways;
using Clarion.Gateway.Controller;
using Clarion.Routing;

namespace Clarion.Tests.Integration.Gateway;

/// <summary>What a status says after a write, for whoever reads it meanwhile.</summary>
public sealed class WantedStatusTests
{
    [Fact]
    public void A_parent_that_a_route_no_longer_has_goes_with_the_write_that_adds_the_next()
    {
        // external-dns takes the section from here, and would keep the DNS record of the old one.
        var present = new RouteStatus([Said("http", "example.com/other"), Said("http")]);
        var next = WantedStatus.Of(present, [Said("https")], DateTimeOffset.UnixEpoch);
        Assert.Equal(
            ["example.com/other http True", $"{Translator.ControllerName} https True"],
            next.Parents!.Select(one =>
                $"{one.ControllerName} {one.ParentRef.SectionName} {one.Conditions.Single().Status}"));
    }

    private static RouteParentStatus Said(string section, string controller = Translator.ControllerName) =>
        new(new("front", SectionName: section), controller, [new() { Type = "Accepted", Status = "True" }]);
}
