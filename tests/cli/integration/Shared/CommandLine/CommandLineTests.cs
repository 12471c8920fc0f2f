using System.Net;
using Clarion.CommandLine;
using Clarion.Components;

namespace Clarion.Tests.Integration.Shared.CommandLine;

public sealed class CommandLineTests
{
    [Theory]
    [InlineData("--announce-rate", "100001", "Use an integer from 0 to 100000.")]
    [InlineData("--failover-time", "499ms", "Use a duration from 500ms to 10s.")]
    [InlineData("--failover-time", "1m", "Use a duration from 500ms to 10s.")]
    [InlineData("--orphan-grace", "soon", "Use a duration such as 500ms, 10s or 1m30s.")]
    [InlineData("--orphan-grace", "NaNs", "Use a duration such as 500ms, 10s or 1m30s.")]
    [InlineData("--orphan-grace", "8760h1s", "Use a duration of at most 8760h.")]
    [InlineData("--orphan-grace", "9999999h", "Use a duration such as 500ms, 10s or 1m30s.")]
    [InlineData("--orphan-grace", "-1s", "Use 0 or a positive duration.")]
    [InlineData("--health-probe-port", "70000", "Use an integer from 1 to 65535.")]
    [InlineData("--log-level", "loud", "Use all, debug, info, warn, error or none.")]
    public void An_invalid_option_value_is_rejected_with_a_fix(string option, string value, string fix) =>
        Assert.Equal(
            [$"Invalid value \"{value}\" for {option}. {fix}"],
            UsageErrors.Describe(CommandTree.CreateDefault().Parse($"speaker --node-name n1 {option}={value}")));

    [Theory]
    [InlineData("controller", "controller", 9443)]
    [InlineData("controller.example.:1", "controller.example.", 1)]
    [InlineData("192.0.2.1:65535", "192.0.2.1", 65535)]
    [InlineData("[fd00::1]:80", "fd00::1", 80)]
    [InlineData("[fd00::1]", "fd00::1", 9443)]
    [InlineData("fd00::1", "fd00::1", 9443)]
    public void Controller_address_can_be_a_name_or_an_IP_of_either_family(string text, string host, int port) =>
        Assert.Equal(new DnsEndPoint(host, port), OptionParsers.CreateEndpointParser(9443)(text));

    [Theory]
    [InlineData("controller:http")]
    [InlineData("controller:0")]
    [InlineData("controller:65536")]
    [InlineData("controller:")]
    [InlineData(":9443")]
    [InlineData("[fd00::1]:x")]
    [InlineData("[fd00::1")]
    [InlineData("https://controller:9443")]
    public void Invalid_controller_address_is_a_usage_error(string text) => Assert.StartsWith(
        $"Invalid value \"{text}\" for --controller. Use a ",
        UsageErrors.Describe(CommandTree.CreateDefault().Parse($"gateway-proxy --controller={text}")).Single(),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("stauts", "Unknown command \"stauts\". Did you mean \"status\"?")]
    [InlineData("servics -n shop", "Unknown command \"servics\". Did you mean \"services\"?")]
    [InlineData("dash", "Unknown command \"dash\". Did you mean \"dashboard\"?")]
    [InlineData("bgp neighbours", "Unknown command \"neighbours\". Did you mean \"neighbors\"?")]
    [InlineData("help status", "Unknown command \"help\". Use the option --help instead.")]
    [InlineData("frobnicate", "Unknown command \"frobnicate\".")]
    [InlineData("__mam", "Unknown command \"__mam\".")]
    [InlineData("status --ouput json", "Unknown option \"--ouput\". Did you mean \"--output\"?")]
    [InlineData("validate --ouput=json a.yaml", "Unknown option \"--ouput\". Did you mean \"--output\"?")]
    [InlineData("controller --nonsense", "Unknown option \"--nonsense\".")]
    [InlineData("drain -x", "Unknown option \"-x\".")]
    [InlineData("drain n1 n2", "Unexpected argument \"n2\".")]
    [InlineData("", "Missing command.")]
    [InlineData("bgp", "Missing command. Use one of: sessions, neighbors, routes.")]
    [InlineData("drain", "Missing argument NODE.")]
    [InlineData("status -o", "Option --output requires a value.")]
    [InlineData(
        "gateway-controller --domains=a=b", "--domains has no effect without --multi-tenancy. Set both or neither.")]
    [InlineData("speaker", "Missing node name. Set --node-name or METALLB_NODE_NAME.")]
    public void An_invalid_command_line_produces_one_specific_error(string commandLine, string message) =>
        Assert.Equal([message], UsageErrors.Describe(CommandTree.CreateDefault().Parse(commandLine)));

    [Theory]
    [InlineData("status -n lb")]
    [InlineData("drain -n lb n1")]
    [InlineData("validate -n lb a.yaml")]
    [InlineData("migrate -n lb")]
    public void The_n_option_is_rejected_where_it_could_only_mean_the_Clarion_namespace(string commandLine) =>
        Assert.Equal(
            [
                "Option -n does not apply to this command. To select the namespace in which Clarion is installed, use "
                + "--clarion-namespace.",
            ],
            UsageErrors.Describe(CommandTree.CreateDefault().Parse(commandLine)));

    [Theory]
    [InlineData("validate -")]
    [InlineData("validate -- -a.yaml")]
    [InlineData("services -n shop --clarion-namespace lb")]
    [InlineData("--version")]
    [InlineData("controller --webhook-http2 --disable-cert-rotation=true")]
    public void A_valid_command_line_produces_no_error(string commandLine) =>
        Assert.Empty(UsageErrors.Describe(CommandTree.CreateDefault().Parse(commandLine)));

    [Theory]
    [InlineData("controller --port=7472 --webhook-mode=disabled --cert-service-name=x --deployment=controller")]
    [InlineData("controller --lb-class=blue --orphan-grace=1m --log-level=debug --health-probe-port=1")]
    [InlineData("speaker --node-name=n1 --port=7472 --ml-bindaddr=10.0.0.1 --ml-wan-config --host=x")]
    [InlineData("speaker --node-name=n1 --ignore-exclude-lb --gratuitous-arp-interval=30s")]
    [InlineData("speaker --node-name=n1 --ignore-exclude-lb=false --frrk8s-namespace=frr")]
    public void MetalLB_options_are_accepted(string commandLine) =>
        Assert.Empty(CommandTree.CreateDefault().Parse(commandLine).Errors);

    [Theory]
    [InlineData("", 3_000, 500)]
    [InlineData("--failover-time=1.5s", 1_500, 1_500)]
    public void Failover_time_is_fast_by_default_only_for_the_VIP(string option, int speakerMillis, int vipMillis)
    {
        var speaker = new SpeakerCommand();
        var timing = speaker.GetTiming(speaker.Parse($"--node-name n1 {option}"));
        Assert.Equal(speakerMillis, timing.FailoverTime.TotalMilliseconds);

        var vip = new System.CommandLine.Command("vip");
        var optionSet = new VipOptionSet();
        optionSet.AddTo(vip);
        var commandLine = $"--address=192.0.2.5 {option}".Trim();
        Assert.True(optionSet.TryRead(vip.Parse(commandLine), out var options, out _));
        Assert.Equal(vipMillis, options.Timing.FailoverTime.TotalMilliseconds);
        Assert.Equal(commandLine.Split(' '), optionSet.GetArguments(vip.Parse(commandLine)));
    }

    [Theory]
    [InlineData("0", 0)]
    [InlineData("500ms", 500)]
    [InlineData("1.5s", 1_500)]
    [InlineData("2m", 120_000)]
    [InlineData("1m30s", 90_000)]
    [InlineData("2000us", 2)]
    [InlineData("8760h", 31_536_000_000)]
    public void Durations_are_parsed_in_Go_format(string text, long milliseconds) =>
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), OptionParsers.ParseDuration(text));
}
