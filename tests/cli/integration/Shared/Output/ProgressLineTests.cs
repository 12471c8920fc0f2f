using Clarion.Output;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.Shared.Output;

public sealed class ProgressLineTests : IDisposable
{
    private readonly StringWriter error = new();
    private readonly ManualTime time = new();

    [Fact]
    public void Progress_appears_after_one_second_and_is_erased_at_the_end()
    {
        using (var progress = StartProgress(showsProgress: true))
        {
            progress.Report("reading pods");
            time.Advance(TimeSpan.FromMilliseconds(999));
            Assert.Equal("", error.ToString());
            time.Advance(TimeSpan.FromMilliseconds(1));
            progress.Report("reading nodes");
        }

        Assert.Equal("\r\u001b[Kreading pods ...\r\u001b[Kreading nodes ...\r\u001b[K", error.ToString());
    }

    [Fact]
    public void Progress_is_hidden_for_quick_operations_and_when_disabled()
    {
        StartProgress(showsProgress: true).Dispose();
        using (StartProgress(showsProgress: false))
            time.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal("", error.ToString());
    }

    [Fact]
    public void Progress_is_truncated_to_one_line_on_a_narrow_terminal()
    {
        using var progress = StartProgress(showsProgress: true, width: 20);
        progress.Report("asking a-server-with-a-long-name:6443");
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal("\r\u001b[Kasking a-server ...", error.ToString());
    }

    [Fact]
    public void Progress_writes_nothing_before_it_starts_so_that_prompts_stay_visible()
    {
        using var progress = CreateProgress(showsProgress: true);
        time.Advance(TimeSpan.FromMinutes(1));
        progress.Report("reading pods");
        Assert.Equal("", error.ToString());
    }

    [Fact]
    public void Progress_writes_nothing_after_disposal()
    {
        var progress = StartProgress(showsProgress: true);
        time.Advance(TimeSpan.FromSeconds(1));
        progress.Dispose();
        var before = error.ToString();
        progress.Report("more");
        progress.Start();
        time.Advance(TimeSpan.FromSeconds(1));
        progress.Dispose();
        Assert.Equal(before, error.ToString());
    }

    public void Dispose() => error.Dispose();

    private ProgressLine StartProgress(bool showsProgress, int? width = null)
    {
        var progress = CreateProgress(showsProgress, width);
        progress.Start();
        return progress;
    }

    private ProgressLine CreateProgress(bool showsProgress, int? width = null) => new(
        new Terminal(TextReader.Null, TextWriter.Null, error) { ShowsProgress = showsProgress, Width = width },
        time,
        "beginning");
}
