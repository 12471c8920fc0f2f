using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

/// <summary>Tests that forged MAC addresses cannot grow the state of conflict detection without a limit.</summary>
public sealed class ConflictLimitTests
{
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.9.0.200");
    private static readonly Instant Later = Instant.Zero + TimeSpan.FromSeconds(2);

    [Theory]
    [InlineData(AddressProbeState.MaxReplyingHosts - 1, false)]
    [InlineData(AddressProbeState.MaxReplyingHosts, true)]
    public void Replies_beyond_the_limit_are_ignored(int nodeCount, bool isAllowed)
    {
        var classifier = ClassifyNodes(nodeCount);
        var state = new AddressProbeState(SimulatedLink.Index, Address, isNew: true, probeInterval: null);
        state.SendProbe(Instant.Zero);
        state.OnAddressInUse(CreateMac(0), Instant.Zero);
        Assert.Equal(ProbeStep.HostReplied, state.OnDeadline(classifier, Later));
        Assert.Equal(ProbeStep.StartRound, state.OnDeadline(classifier, Later));
        state.SendProbe(Later);
        for (var i = 0; i <= nodeCount; i++)
            state.OnAddressInUse(CreateMac(i), Later);

        state.OnDeadline(classifier, Later);

        Assert.Equal(isAllowed, state.Verdict.IsAllowed);
    }

    [Fact]
    public void Nodes_beyond_the_limit_are_not_recorded() => Assert.Equal(
        NeighborClassifier.HostKind.External,
        ClassifyNodes(NeighborClassifier.MaxNodes + 1)
            .Classify(CreateMac(NeighborClassifier.MaxNodes), Address, Instant.Zero, Later));

    private static NeighborClassifier ClassifyNodes(int count)
    {
        var context = new ConflictContext { GetOtherNodeIps = () => [SimulatedLink.NodeAddress] };
        var classifier = new NeighborClassifier(context, (_, _, survey) => survey.OnProbeSent(Instant.Zero));
        classifier.Classify(CreateMac(0), Address, Instant.Zero, Instant.Zero);
        for (var i = 0; i < count; i++)
            classifier.OnBindingObserved(SimulatedLink.NodeAddress, CreateMac(i));
        return classifier;
    }

    private static MacAddress CreateMac(int number)
    {
        Assert.True(MacAddress.TryParse($"02:00:00:00:{number / 256:x2}:{number % 256:x2}", out var mac));
        return mac;
    }
}
