using System.Net;
using Clarion.Proxy.Capacity;

namespace Clarion.Tests.Integration.Proxy.Capacity;

public sealed class DiskQuotaTests
{
    private const long Gigabyte = 1_000_000_000;

    private readonly DiskQuota quota = new(new TestDisk { Bytes = 10_000 });

    [Fact]
    public void Client_route_and_namespace_each_leave_room_for_the_others()
    {
        Assert.InRange(Fill(_ => ("a/site", 0)), 4_950, 5_000);
        Assert.InRange(Fill(i => ("a/site", i)), 6_600, 6_700);
        Assert.InRange(Fill(i => ($"a/site{i}", i)), 7_450, 7_501);
        Assert.InRange(Fill(i => ($"a{i}/site", i)), 7_950, 8_000);
    }

    [Fact]
    public void Client_gets_no_more_by_using_many_sites() =>
        Assert.InRange(Fill(i => ($"a{i}/site", 0)), 4_950, 5_000);

    [Theory]
    [InlineData(40, 0, 25)]
    [InlineData(16, 0, 1)]
    [InlineData(12, 0, 2)]
    [InlineData(7, 0, 2)]
    [InlineData(11, 1, 1)]
    [InlineData(14, 2, -1)]
    [InlineData(9, 3, -1)]
    [InlineData(4, 2, -1)]
    public void Bodies_keep_the_disk_above_the_next_eviction_threshold(int free, int used, int spare) =>
        Assert.Equal(
            Math.Max(spare * Gigabyte, (64 << 20) - (used * Gigabyte)),
            new MeasuredDisk(free).GetSpareBytes(used * Gigabyte));

    [Theory]
    [InlineData(15)]
    [InlineData(10)]
    [InlineData(5)]
    [InlineData(3)]
    public void Disk_at_a_threshold_or_below_the_last_offers_the_guaranteed_space(int free) =>
        Assert.Equal(64 << 20, new MeasuredDisk(free).GetSpareBytes(usedBytes: 0));

    [Fact]
    public void Configured_threshold_replaces_the_default_ones() =>
        Assert.Equal(14 * Gigabyte, new MeasuredDisk(16, minFreePercent: 2).GetSpareBytes(usedBytes: 0));

    [Fact]
    public void Disk_below_its_threshold_offers_only_the_guaranteed_space() =>
        Assert.Equal(60 << 20, new BodyDisk(minFreePercent: 100).GetSpareBytes(usedBytes: 4 << 20));

    [Fact]
    public void Bodies_on_a_tmpfs_get_a_quarter_of_the_memory_budget()
    {
        var disk = new BodyDisk(minFreePercent: 0, BodyDisk.GetMaxBytes("/dev/shm/", memoryBytes: 40 << 20));

        Assert.Equal(6 << 20, disk.GetSpareBytes(usedBytes: 4 << 20));
        Assert.Equal(long.MaxValue, BodyDisk.GetMaxBytes("/no/such/directory", memoryBytes: 40 << 20));
    }

    [Fact]
    public void File_has_no_name_that_could_outlive_the_process()
    {
        using var file = new BodyDisk(minFreePercent: 0).CreateFile();

        var target = new FileInfo($"/proc/self/fd/{file.DangerousGetHandle()}").LinkTarget;

        Assert.EndsWith("(deleted)", target, StringComparison.Ordinal);
    }

    /// <summary>Acquires single bytes until the quota refuses one, and returns the total usage.</summary>
    private long Fill(Func<int, (string Owner, int Client)> getUser)
    {
        for (var i = 1; ; i++)
        {
            var (owner, client) = getUser(i);
            if (!quota.TryAcquire(owner, new IPAddress(client), 1))
                return quota.Used;
        }
    }

    /// <summary>A disk of 100 GB.</summary>
    private sealed class MeasuredDisk(int freeGigabytes, int? minFreePercent = null) : BodyDisk(minFreePercent)
    {
        protected override (long TotalBytes, long FreeBytes) Measure() => (100 * Gigabyte, freeGigabytes * Gigabyte);
    }
}
