using Clarion.Membership.Claims;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Membership;

/// <summary>Tests that nodes agree on the owners once they have received the same claims, in any order.</summary>
public sealed class ClaimTableTests
{
    [Fact]
    public void Merge_is_independent_of_claim_order_and_duplicates()
    {
        var random = new System.Random(3);
        Claim[] claims =
        [
            .. Enumerable.Range(0, 500).Select(_ => new Claim(
                new IpAddress(IpFamily.IPv4, (UInt128)random.Next(40)), new NodeName($"n{random.Next(5)}"),
                random.Next(6))),
        ];
        var first = new ClaimTable();
        var second = new ClaimTable();
        first.Merge([.. claims]);
        random.Shuffle(claims);
        foreach (var claim in claims.Concat(claims.Take(100)))
            second.Merge([claim]);

        Assert.Equal(first.Digest, second.Digest);
        Assert.Equal(first.Owners.OrderBy(entry => entry.Key), second.Owners.OrderBy(entry => entry.Key));
        second.Merge([new Claim(new IpAddress(IpFamily.IPv4, 0), new NodeName("n9"), 99)]);
        Assert.NotEqual(first.Digest, second.Digest);
    }

    [Fact]
    public void Change_in_a_large_table_checks_one_address_and_transfers_one_bucket()
    {
        var addresses = Enumerable.Range(0, 10_000).Select(i => new IpAddress(IpFamily.IPv4, (UInt128)i)).ToList();
        var table = new ClaimTable();
        table.SetAddressesInUse(_ => true);
        table.Merge(table.CreateClaims(addresses, new NodeName("a"), minEpoch: 1));
        var peerHashes = table.Shared.GetBucketHashes();
        var peerDigest = table.Digest;

        var checkCount = 0;
        table.SetAddressesInUse(IsInUse, changed: [addresses[0]]);
        Assert.NotEqual(peerDigest, table.Digest);
        Assert.Equal(99, table.Shared.GetDifference(peerHashes).Count());
        Assert.Equal(1, checkCount);

        table.SetAddressesInUse(_ => true, changed: [addresses[0]]);
        Assert.Equal(peerDigest, table.Digest);

        bool IsInUse(IpAddress address)
        {
            checkCount++;
            return address != addresses[0];
        }
    }

    [Fact]
    public void Full_table_makes_room_by_removing_the_claims_on_unused_addresses()
    {
        var table = new ClaimTable();
        var address = IpAddress.ParseOrThrow("10.0.0.1");
        table.SetAddressesInUse(candidate => candidate == address);
        table.Merge(
        [
            .. Enumerable.Range(0, ClaimTable.MaxAddresses)
                .Select(i => new Claim(new IpAddress(IpFamily.IPv6, (UInt128)i), new NodeName("b"), 1)),
        ]);
        table.Merge(table.CreateClaims([address], new NodeName("a"), minEpoch: 0));
        Assert.Equal([KeyValuePair.Create(address, new NodeName("a"))], table.Owners);
    }

    [Fact]
    public void New_claim_supersedes_all_known_claims_when_the_local_clock_is_behind()
    {
        var table = new ClaimTable();
        var address = IpAddress.ParseOrThrow("10.0.0.1");
        table.Merge([new Claim(address, new NodeName("b"), 5_000)]);
        var claims = table.CreateClaims([address], new NodeName("a"), minEpoch: 1_000);
        Assert.Equal([new Claim(address, new NodeName("a"), 5_001)], claims);
        table.Merge(claims);
        Assert.Equal("a", table.Owners[address].Value);
        Assert.Empty(table.CreateClaims([address], new NodeName("a"), minEpoch: 9_000));
    }

    [Fact]
    public void Released_address_has_no_owner_until_it_is_claimed_again()
    {
        var table = new ClaimTable();
        var address = IpAddress.ParseOrThrow("10.0.0.1");
        table.Merge([new Claim(address, new NodeName("b"), 5_000)]);
        Assert.Empty(table.CreateTombstones([address], new NodeName("a"), minEpoch: 9_000));
        var staleClaim = table.Shared.Single();
        table.Merge(table.CreateTombstones([address], new NodeName("b"), minEpoch: 9_000));
        table.Merge([staleClaim]);
        Assert.Empty(table.Owners);
        table.Merge(table.CreateClaims([address], new NodeName("b"), minEpoch: 9_000));
        Assert.Equal("b", table.Owners[address].Value);
    }
}
