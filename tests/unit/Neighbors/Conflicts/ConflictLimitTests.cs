using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

/// <summary>Tests that forged MAC addresses cannot grow the state of conflict detection without a limit.</summary>
public sealed class ConflictLimitTests
{
    private static readonly IpAddress Address = IpAddress.ParseOrThrow("10.9.0.200");

    [Theory]
    [InlineData(AddressProbeState.MaxReplyingHosts - 1, false)]
    [InlineData(AddressProbeState.MaxReplyingHosts, true)]
    public void Replies_beyond_the_limit_are_ignored(int routerCount, bool isAllowed)
    {
        var state = new AddressProbeState(Address, wasRecentlyAnnounced: false);
        var deadline = state.OnProbeSent(isFirstOfRound: true, Instant.Zero);
        for (var i = 0; i <= routerCount; i++)
            state.OnAddressInUse(CreateMac(i), Instant.Zero);

        state.UpdateVerdict(ClassifyRouters(routerCount), deadline, out _);

        Assert.Equal(isAllowed, state.Verdict.IsAllowed);
    }

    [Fact]
    public void Routers_beyond_the_limit_are_not_recorded() => Assert.Equal(
        NeighborClassifier.HostKind.External,
        ClassifyRouters(NeighborClassifier.MaxHosts + 1)
            .Classify(CreateMac(NeighborClassifier.MaxHosts), Address, Instant.Zero));

    private static NeighborClassifier ClassifyRouters(int count)
    {
        var classifier = new NeighborClassifier();
        for (var i = 0; i < count; i++)
            classifier.OnBindingObserved(NeighborClassifier.ProxyArpTestAddress, CreateMac(i));
        classifier.CompleteClassification(Instant.Zero);
        return classifier;
    }

    private static MacAddress CreateMac(int number)
    {
        Assert.True(MacAddress.TryParse($"02:00:00:00:{number / 256:x2}:{number % 256:x2}", out var mac));
        return mac;
    }
}
