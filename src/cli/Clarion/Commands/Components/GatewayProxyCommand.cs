using System.Net;
using Clarion.Api.Views;
using Clarion.Api.Vocabulary;
using Clarion.Components;
using Clarion.Hosting.Http;
using Clarion.Hosting.Metrics;
using Clarion.Hosting.Otlp;
using Clarion.Proxy;
using Microsoft.Extensions.Logging;

namespace Clarion.Commands.Components;

/// <summary>
/// Implements <c>clarion gateway-proxy</c>, which runs the Gateway data plane. Unlike the other components, the proxy
/// does not connect to the API server.
/// </summary>
internal sealed class GatewayProxyCommand : DocumentedCommand
{
    private const int DefaultControllerPort = 9443;

    private readonly Setting<DnsEndPoint> controller = new(
        "--controller", null,
        "Address of the gateway controller. Default: gateway-controller:9443.",
        new DnsEndPoint("gateway-controller", DefaultControllerPort),
        OptionParsers.CreateEndpointParser(DefaultControllerPort))
    {
        HelpName = "HOST:PORT",
    };

    private readonly Setting<string> credentials = new(
        "--credentials", null,
        "Directory with the TLS files for the connection to the gateway controller: ca.crt, tls.crt and tls.key. "
        + "Default: /etc/clarion.",
        "/etc/clarion", OptionParsers.ParseText)
    {
        HelpName = "DIRECTORY",
    };

    private readonly Setting<string> snapshotFile = new(
        "--snapshot-file", null,
        "File in which to cache the configuration, so that the proxy can restart while the gateway controller is "
        + "unavailable. Default: none.",
        "", OptionParsers.ParseText)
    {
        HelpName = "FILE",
    };

    private readonly Setting<int?> minFreeDiskPercent = new(
        "--min-free-disk-percent", null,
        "Percentage of the disk that buffered request bodies leave free, from 0 to 100. Set it to the kubelet's "
        + "eviction threshold. The files are in TMPDIR or /tmp, and share at least 64 MiB. "
        + "Default: the next of 15, 10 and 5 below the free space.",
        null, text => OptionParsers.CreateIntegerParser(0, 100)(text))
    {
        HelpName = "PERCENT",
    };

    private readonly Setting<AccessLogFormat> accessLogFormat = new(
        AccessLogSettings.FormatOption, null,
        "Format of the access log on standard output: json, ingress-nginx or off. Default: json.",
        AccessLogFormat.Json,
        text => AccessLogSettings.FindFormat(text) ?? throw new FormatException("Use json, ingress-nginx or off."))
    {
        HelpName = "FORMAT",
    };

    private readonly Option<bool> accessLogQueries = new(AccessLogSettings.QueriesOption)
    {
        Description = "Include the queries of targets and referers in the access log. They can contain tokens.",
    };

    private readonly Option<bool> accessLog = new(AccessLogSettings.LegacyOption)
    {
        Description = $"The same as {AccessLogSettings.QueriesOption}.",
    };

    private readonly Setting<int> healthProbePort = new(
        "--health-probe-port", null,
        "Port for /healthz, /readyz and /metrics, from 1 to 65535. Default: 17472.",
        17472, OptionParsers.CreateIntegerParser(1, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<LogLevel> logLevel = Logging.CreateLevelSetting();

    private readonly Setting<string> otlpEndpoint = Logging.CreateOtlpEndpointSetting();

    private readonly Setting<int> tracePercent = new(
        "--trace-percent", null,
        "Percentage of requests without a traceparent header to trace, from 0 to 100. Requires --otlp-endpoint. "
        + "Default: 1.",
        1, OptionParsers.CreateIntegerParser(0, 100))
    {
        HelpName = "PERCENT",
    };

    public GatewayProxyCommand()
        : base("gateway-proxy", "Run the Gateway data plane.", "clarion gateway-proxy")
    {
        Option[] options =
        [
            controller, credentials, snapshotFile, minFreeDiskPercent, accessLogFormat, accessLogQueries, accessLog,
            healthProbePort, otlpEndpoint, tracePercent, logLevel,
        ];
        foreach (var option in options)
            Add(option);
        NeedsLinux = true;
        TerminationTimeout = GatewayProxy.TerminationTimeout;
        SetAction(RunAsync);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        using var loggers = Logging.Create(parsed.GetRequiredValue(logLevel), neverBlocks: true);
        var logger = loggers.CreateLogger("Clarion");
        ComponentProcess.Initialize(Name, logger);
        var controllerEndpoint = parsed.GetRequiredValue(controller);
        using var accessLogOutput = Logging.OpenOutput();
        using var proxy = new GatewayProxy(
            controllerEndpoint, parsed.GetRequiredValue(credentials),
            parsed.GetRequiredValue(snapshotFile) is { Length: > 0 } file ? file : null, accessLogOutput,
            TimeProvider.System, logger)
        {
            MinFreeDiskPercent = parsed.GetValue(minFreeDiskPercent),
            AccessLogSettings = AccessLogSettings.FromOptions(
                parsed.GetValue(accessLogFormat), parsed.GetValue(accessLogQueries),
                parsed.GetResult(accessLog) is { Implicit: false } ? parsed.GetValue(accessLog) : null),
        };
        var otlp = new OtlpOptions(parsed.GetRequiredValue(otlpEndpoint), Name, Logging.Version)
        {
            TracePercent = parsed.GetValue(tracePercent),
        };
        using var exporter = OtlpExporter.Start(otlp, proxy.Meter, logger);
        using var metrics = new MetricsText(proxy.Meter);
        using var shutdown = new CancellationTokenSource();
        // The liveness check always passes. A proxy that receives no configuration updates still serves requests, and a
        // restart would drop its connections.
        var healthServer = new HealthServer(() => null, () => proxy.NotReadyReason, logger, metrics);
        healthServer.Handlers[ProxyFailuresView.Path] = proxy.FailuresHandler;
        var healthTask = healthServer.RunAsync(null, parsed.GetValue(healthProbePort), "", shutdown.Token);
        await proxy.RunAsync(cancellationToken);
        await shutdown.CancelAsync();
        await healthTask;
        Log.Stopped(logger, Name);
        return ExitCode.Success;
    }
}
