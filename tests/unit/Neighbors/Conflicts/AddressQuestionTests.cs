using Clarion.Neighbors.Arp;
using Clarion.Neighbors.Conflicts;
using Clarion.Neighbors.Ndp;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

public sealed class AddressQuestionTests
{
    private readonly byte[] frame = new byte[AddressQuestion.LengthMax];

    [Theory]
    [InlineData("10.9.0.2", "10.9.0.1")]
    [InlineData("10.9.0.2", null)]
    [InlineData("2001:db8::2", "fe80::1")]
    [InlineData("2001:db8::2", null)]
    public void The_owner_of_the_address_answers_and_the_answer_is_understood(string address, string? own)
    {
        var target = Stations.Ip(address);
        var question = new AddressQuestion(Link.Index, target);
        var length = question.Write(Stations.Asker, own is null ? null : Stations.Ip(own), frame);

        var reply = new byte[NdpFrame.LengthMax];
        var isAnswered = target.Family == IpFamily.IPv4
            ? ArpResponder.TryReply(Stations.Owned, frame.AsSpan(0, length), reply, out _, out _)
            : NdpResponder.TryReply(Stations.Owned, frame.AsSpan(0, length), reply, out _, out _);

        Assert.True(isAnswered);
        Assert.True(AddressAnswer.TryRead(Link.Index, reply, out var answer));
        Assert.Equal(new(Link.Index, target, Stations.Ours), answer);
    }

    [Theory]
    [InlineData("10.9.0.2", "10.9.0.1")]
    [InlineData("2001:db8::2", "2001:db8::1")]
    public void Who_asks_says_that_it_has_the_address_that_it_asks_from(string address, string own)
    {
        var question = new AddressQuestion(Link.Index, Stations.Ip(address));
        var length = question.Write(Stations.Asker, Stations.Ip(own), frame);
        Assert.True(AddressAnswer.TryRead(Link.Index, frame.AsSpan(0, length), out var answer));
        Assert.Equal(new(Link.Index, Stations.Ip(own), Stations.Asker), answer);

        length = question.Write(Stations.Asker, null, frame);
        Assert.False(AddressAnswer.TryRead(Link.Index, frame.AsSpan(0, length), out _));
    }
}
