using Clarion.Neighbors.Conflicts;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Neighbors.Conflicts;

public sealed class ConflictDetectorTests
{
    private static readonly IpAddress Wanted = Stations.Ip("10.9.0.200");
    private static readonly MacAddress Host = Stations.Other;

    [Fact]
    public void An_address_is_free_after_three_questions_and_twelve_milliseconds_of_silence()
    {
        var link = new Link();
        link.Want(Wanted);

        link.Pass(11.9);
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Pass(0.1);
        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));

        link.Pass(600_000);
        Assert.Equal([(0, Wanted), (4, Wanted), (8, Wanted)], link.Asked);
    }

    [Fact]
    public void A_loop_that_stalled_gives_its_late_questions_time_to_be_answered()
    {
        var link = new Link();
        link.Want(Wanted);

        link.Stall(20);
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Pass(3.9);
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Pass(0.1);

        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void An_address_of_a_foreign_host_is_not_allowed_until_the_host_is_silent()
    {
        var link = new Link();
        link.Owners[Wanted] = Host;
        link.Want(Wanted);

        link.Pass(100);
        Assert.Equal(new(false, Host, false), link.VerdictOf(Wanted));
        link.Pass(600_000);
        Assert.Equal(new(false, Host, false), link.VerdictOf(Wanted));

        link.Owners.Remove(Wanted);
        link.Pass(60_100);
        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_foreign_host_is_asked_again_after_a_second_then_after_twice_that_up_to_a_minute()
    {
        var link = new Link();
        link.Owners[Wanted] = Host;
        link.Want(Wanted);

        link.Pass(300_000);

        var rounds = link.Asked.Where(asked => asked.Address == Wanted).Chunk(3).Select(round => round[0].Millis);
        var pauses = rounds.Zip(rounds.Skip(1), (one, next) => Math.Round((next - one) / 1_000));
        Assert.Equal([1, 2, 4, 8, 16, 32, 60, 60, 60], pauses);
    }

    [Fact]
    public void A_node_that_stops_soon_is_waited_for()
    {
        var link = new Link();
        link.Owners[Wanted] = Link.Node;
        link.Want(Wanted);

        link.Pass(30);
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Owners.Remove(Wanted);
        link.Pass(40);

        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_node_that_does_not_answer_for_itself_there_is_known_by_what_it_announces()
    {
        var link = new Link();
        link.Owners.Remove(Link.NodeAddress);
        link.Owners[Wanted] = Link.Node;
        link.AnnouncedByNodes.Add(Wanted);
        link.Want(Wanted);

        link.Pass(30);
        link.Owners.Remove(Wanted);
        link.Pass(40);

        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_node_that_goes_on_answering_blocks_the_address_for_a_second_or_little_more()
    {
        var link = new Link();
        link.Owners[Wanted] = Link.Node;
        link.Want(Wanted);

        link.Pass(990);
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Pass(700);
        Assert.Equal(new(true, Link.Node, true), link.VerdictOf(Wanted));

        link.Owners.Remove(Wanted);
        link.Pass(60_000);
        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_foreign_host_counts_although_a_node_answers_too()
    {
        var link = new Link();
        link.Owners[Wanted] = Link.Node;
        link.Want(Wanted);
        link.Answer(Wanted, Host);

        link.Pass(100);

        Assert.Equal(new(false, Host, false), link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_router_that_answers_for_whatever_nobody_has_is_no_rival()
    {
        var link = new Link { Router = Host };
        link.Want(Wanted);

        link.Pass(30);

        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void An_address_that_was_announced_before_is_allowed_while_it_is_asked_for()
    {
        var link = new Link();
        link.Owners[Wanted] = Host;
        link.Want([Wanted], held: [Wanted]);

        link.Pass(1_000);
        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
        link.Pass(100);
        Assert.Equal(new(false, Host, false), link.VerdictOf(Wanted));
    }

    [Fact]
    public void A_late_answer_takes_the_address_back_when_the_host_gives_it_again()
    {
        var link = new Link();
        link.Want(Wanted);
        link.Pass(2_900);
        link.Owners[Wanted] = Host;
        link.Answer(Wanted, Host);

        link.Pass(1_100);

        Assert.Equal(new(false, Host, false), link.VerdictOf(Wanted));
    }

    [Fact]
    public void One_late_answer_alone_takes_nothing_back()
    {
        var link = new Link();
        link.Want(Wanted);
        link.Pass(2_900);
        link.Answer(Wanted, Host);

        for (var i = 0; i < 200; i++)
        {
            Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
            link.Pass(50);
        }
    }

    [Fact]
    public void A_router_that_answers_late_takes_nothing_back()
    {
        var link = new Link();
        link.Want(Wanted);
        link.Pass(500);
        link.Answer(Wanted, Host);
        link.Pass(700);
        link.Answer(Neighborhood.Nobodys, Host);
        link.Router = Host;

        link.Pass(60_000);

        Assert.Equal(AddressVerdict.Free, link.VerdictOf(Wanted));
    }

    [Fact]
    public void Many_addresses_are_asked_for_once_each_before_any_is_repeated_and_at_the_pace()
    {
        var link = new Link(framesPerSecond: 1_000);
        IpAddress[] many = [.. Enumerable.Range(0, 500).Select(i => new IpAddress(IpFamily.IPv4, (uint)i + 1))];
        link.Want(many);

        link.Pass(510);

        Assert.Equal(many, link.Asked.Take(500).Select(asked => asked.Address));
        Assert.All(many, address => Assert.Equal(AddressVerdict.Free, link.VerdictOf(address)));
        Assert.InRange(link.Asked.Count, 500, 521);
    }

    [Fact]
    public void Nothing_is_known_of_an_address_that_went_or_whose_interface_did()
    {
        var link = new Link();
        link.Want(Wanted);
        link.Pass(50);

        link.Want();
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Want(Wanted);
        link.Pass(50);
        link.Lose();
        Assert.True(link.VerdictOf(Wanted).IsPending);
        link.Want(Wanted);

        Assert.Equal(7, link.Asked.Count);
    }
}
