using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Reports;
using Clarion.Commands.Explain;

namespace Clarion.Tests.Integration.Commands.Explain;

public sealed class DeadNodeAvoidanceTests
{
    [Theory]
    [InlineData("Available", "New connections avoid their pods, at present those on n3", false)]
    [InlineData("NoPermission", "off on n2, because the speaker has no permission to use nftables (cause).", true)]
    [InlineData("KernelUnsupported", "off on n2, because the kernel rejects the nftables rules (cause).", true)]
    [InlineData("Disabled", "off on n2, because the speaker runs with --avoid-dead-nodes=false.", false)]
    [InlineData("NoKubeProxy", "off on n2, because kube-proxy does not serve the Services (cause).", false)]
    [InlineData(null, "off on n2, because the speaker does not report it.", false)]
    public void Explain_names_the_nodes_without_avoidance_and_notes_only_unintended_causes(
        string? state, string expected, bool hasNote)
    {
        SpeakerReport[] reports = [CreateReport("n1", "Available"), CreateReport("n2", state)];

        var text = Assert.Single(DeadNodeAvoidance.CreateFacts(new Service(), reports)).Value.Text;

        Assert.EndsWith(expected, text, StringComparison.Ordinal);
        Assert.Equal(hasNote ? [text] : [], DeadNodeAvoidance.GetNotes(new Service(), reports));
    }

    [Theory]
    [InlineData("IPv4", "New connections avoid their pods, at present those on n3")]
    [InlineData("IPv6", "Dead node avoidance is off on n1, because the kernel rejects the IPv6 rules (cause).")]
    public void Explain_considers_the_IP_family_of_the_Service(string family, string expected)
    {
        var service = new Service { Spec = new ServiceSpec { IpFamilies = [family] } };

        var facts = DeadNodeAvoidance.CreateFacts(service, [CreateReport("n1", "Available")]);

        Assert.Equal(expected, Assert.Single(facts).Value.Text);
    }

    [Fact]
    public void Explain_names_the_setting_that_exempts_a_Service()
    {
        var service = new Service { Spec = new ServiceSpec { ExternalTrafficPolicy = "Local" } };
        SpeakerReport[] reports = [CreateReport("n1", "NoPermission")];

        Assert.Equal(
            "Avoidance does not apply with externalTrafficPolicy: Local",
            Assert.Single(DeadNodeAvoidance.CreateFacts(service, reports)).Value.Text);
        Assert.Empty(DeadNodeAvoidance.GetNotes(service, reports));
    }

    private static SpeakerReport CreateReport(string node, string? state) => new()
    {
        Metadata = new ObjectMeta { Name = node },
        DeadNodeAvoidance = state is null
            ? null
            : new DeadNodeAvoidanceSection
            {
                State = state, Detail = "cause", Families = ["IPv4"], AvoidedNodes = ["n3"],
            },
    };
}
