using Clarion.Proxy.Telemetry;
using Clarion.Testing.Clocks;
using Microsoft.Extensions.Logging;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

public sealed class RecentMessagesTests
{
    [Fact]
    public void Last_messages_are_kept_in_order_as_single_lines_and_all_are_passed_on()
    {
        using var logs = new TestLogs();
        var messages = new RecentMessages(logs, new ManualTime());

        for (var i = 0; i <= RecentMessages.MaxMessages; i++)
            messages.Log(LogLevel.Warning, 7, i, null, (number, _) => $"Line\n{number}");

        Assert.Equal(RecentMessages.MaxMessages + 1, logs.Lines.Count());
        Assert.Equal(RecentMessages.MaxMessages, messages.ToList().Count);
        Assert.Equal("2026-01-01 00:00:00Z Warning 7 Line 1", messages.ToList()[0]);
    }
}
