using Clarion.Inspection.Logs;
using Clarion.Testing.Waiting;
using Clarion.Tests.Integration.Commands.Dashboard;
using static Clarion.Tests.Integration.Support.LoggingCluster;

namespace Clarion.Tests.Integration.Inspection.Logs;

public sealed class LogFollowerTests
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Request_that_arrives_one_interval_late_is_put_in_order()
    {
        await using var cluster = await StartAsync();
        await using var session = OverviewTests.CreateSession(cluster.Api);
        await using var follower = new LogFollower(session, [], new LogWindow());
        await follower.UpdateAsync((await MergedLog.ListProxiesAsync(session, Cancellation))!);

        await ArriveAsync(First, 5, "/b");
        Assert.Empty(follower.TakeRequests());
        await ArriveAsync(Second, 6, "/a");
        await ArriveAsync(Second, 4, "/c");

        Assert.Equal(["/a", "/b"], follower.TakeRequests().Select(request => request.Target));
        Assert.Equal(["/c"], follower.TakeRequests().Select(request => request.Target));

        // The count of dropped lines shows that the reader has passed the request.
        async Task ArriveAsync(string pod, int secondsAgo, string path)
        {
            var dropped = follower.Logs.Sum(log => log.DroppedLines);
            cluster.Log(pod, secondsAgo, path);
            cluster.LogText(pod, secondsAgo, """{"id":1519,"lines":"1"}""");
            await Eventually.WaitUntilAsync(
                $"{path} has arrived", TimeSpan.FromMinutes(1),
                _ => Task.FromResult(follower.Logs.Sum(log => log.DroppedLines)), count => count > dropped,
                Cancellation);
        }
    }
}
