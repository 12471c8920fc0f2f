using Clarion.CommandLine;
using Clarion.Verbs;

namespace Clarion.Tests.Integration.Program;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("speaker", "--node-name or METALLB_NODE_NAME is required")]
    [InlineData(
        "speaker --node-name n1 --announce-rate 0",
        "--announce-rate: '0' is not a whole number from 1 to 100000")]
    [InlineData(
        "speaker --node-name n1 --ping-interval 5ms",
        "--ping-interval: '5ms' is shorter than the minimum of 10ms")]
    [InlineData(
        "speaker --node-name n1 --ping-interval 1m",
        "--ping-interval: '1m' is longer than the maximum of 1000ms")]
    [InlineData(
        "speaker --node-name n1 --ping-misses 2", "--ping-misses: '2' is not a whole number from 3 to 100")]
    [InlineData(
        "controller --orphan-grace soon",
        "--orphan-grace: 'soon' is not a duration; use for example 500ms, 10s or 1m30s")]
    [InlineData(
        "controller --orphan-grace NaNs",
        "--orphan-grace: 'NaNs' is not a duration; use for example 500ms, 10s or 1m30s")]
    [InlineData(
        "controller --orphan-grace 8760h1s",
        "--orphan-grace: '8760h1s' is longer than the maximum of 8760h")]
    [InlineData(
        "controller --orphan-grace 9999999h",
        "--orphan-grace: '9999999h' is not a duration; use for example 500ms, 10s or 1m30s")]
    [InlineData(
        "controller --orphan-grace=-1s", "--orphan-grace: '-1s' is negative; use 0 or a positive duration")]
    [InlineData(
        "controller --health-probe-port 70000",
        "--health-probe-port: '70000' is not a whole number from 1 to 65535")]
    [InlineData("controller --log-level loud",
        "--log-level: 'loud' is not a log level; use all, debug, info, warn, error or none")]
    [InlineData("controller --nonsense", "Unrecognized command or argument '--nonsense'.")]
    public void A_wrong_command_line_is_refused_with_the_reason(string line, string reason) =>
        Assert.Equal([reason], Entry.Root().Parse(line).Errors.Select(error => error.Message));

    [Theory]
    [InlineData("controller --port=7472 --webhook-mode=disabled --cert-service-name=x --deployment=controller")]
    [InlineData("controller --lb-class=blue --orphan-grace=1m --log-level=debug --health-probe-port=1")]
    [InlineData("speaker --node-name=n1 --port=7472 --ml-bindaddr=10.0.0.1 --ml-wan-config --host=x")]
    [InlineData("speaker --node-name=n1 --ignore-exclude-lb --gratuitous-arp-interval=30s")]
    [InlineData("speaker --node-name=n1 --ignore-exclude-lb=false --frrk8s-namespace=frr")]
    public void The_options_of_metallb_are_taken(string line) =>
        Assert.Empty(Entry.Root().Parse(line).Errors);

    [Theory]
    [InlineData("", 50, 7)]
    [InlineData("--wan", 250, 7)]
    [InlineData("--ml-wan-config --ping-misses 10", 250, 10)]
    [InlineData("--wan --ping-interval 100ms", 100, 7)]
    public void Slow_links_have_a_preset_that_single_options_change(string line, int intervalMillis, int misses)
    {
        var verb = new SpeakerVerb();
        var timing = verb.TimingOf(verb.Parse($"--node-name n1 {line}"));
        Assert.Equal((TimeSpan.FromMilliseconds(intervalMillis), misses), (timing.PingInterval, timing.MissesMax));
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("500ms", 500)]
    [InlineData("1.5s", 1_500)]
    [InlineData("2m", 120_000)]
    [InlineData("1m30s", 90_000)]
    [InlineData("2000us", 2)]
    [InlineData("8760h", 31_536_000_000)]
    public void Durations_are_read_as_go_writes_them(string text, long milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), Parser.Duration(text));
}
