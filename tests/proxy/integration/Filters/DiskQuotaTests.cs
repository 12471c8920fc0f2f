using System.Net;
using Clarion.Proxy.Capacity;

namespace Clarion.Tests.Integration.Proxy.Filters;

public sealed class DiskQuotaTests
{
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
}
