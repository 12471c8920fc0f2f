using Clarion.Commands.Check;
using Clarion.Kubernetes.Client;
using Clarion.Output;

namespace Clarion.Tests.Integration.Commands.Check;

public sealed class UnreachableSpeakersTests
{
    private static readonly ApiError TimeoutError = new(ApiErrorReason.Timeout, 0, "timed out");

    private readonly UnreachableSpeakers speakers = new();

    [Fact]
    public void Speaker_is_skipped_after_two_consecutive_timeouts()
    {
        speakers.Record("n1", TimeoutError);
        speakers.Record("n1", null);
        speakers.Record("n1", TimeoutError);
        Assert.Null(speakers.FindSkipReason("n1"));

        speakers.Record("n1", TimeoutError);

        Assert.Equal("timed out", speakers.FindSkipReason("n1"));
        Assert.Null(speakers.FindSkipReason("n2"));
    }

    [Fact]
    public void All_speakers_are_skipped_when_many_have_failed_and_none_has_responded()
    {
        for (var i = 0; i < UnreachableSpeakers.MaxFailedSpeakers; i++)
            speakers.Record($"n{i}", TimeoutError);
        Assert.NotNull(speakers.FindSkipReason("other"));

        speakers.Record("n0", null);

        Assert.Null(speakers.FindSkipReason("other"));
    }
}
