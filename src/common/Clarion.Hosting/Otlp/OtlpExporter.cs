using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Clarion.Hosting.Otlp;

/// <summary>Exports the metrics and spans of a component with the OpenTelemetry SDK, using OTLP over HTTP.</summary>
public sealed class OtlpExporter : IDisposable
{
    /// <summary>
    /// The maximum number of label sets per metric. The SDK's default of 2,000 is too low for metrics that have one
    /// series per load balancer IP, or one per (route, status class) pair.
    /// </summary>
    private const int CardinalityLimit = 10_000;

    /// <summary>The timeout of one export. It limits how long an unresponsive collector delays shutdown.</summary>
    private static readonly TimeSpan ExportTimeout = TimeSpan.FromSeconds(2);

    private readonly MeterProvider metrics;
    private readonly TracerProvider? traces;

    private OtlpExporter(OtlpOptions options, Meter meter, ILogger logger)
    {
        var resource = ResourceBuilder.CreateEmpty()
            .AddService(
                $"clarion-{options.Component}",
                serviceVersion: options.Version,
                serviceInstanceId: Environment.MachineName)
            .AddTelemetrySdk()
            .AddEnvironmentVariableDetector();
        metrics = Sdk.CreateMeterProviderBuilder()
            .SetResourceBuilder(resource)
            .AddMeter(meter.Name)
            .AddView("*", new MetricStreamConfiguration { CardinalityLimit = CardinalityLimit })
            .AddOtlpExporter(exporter => Configure(exporter, options.Endpoint, "metrics", logger))
            .Build();
        if (options.TracePercent is { } percent)
        {
            traces = Sdk.CreateTracerProviderBuilder()
                .SetResourceBuilder(resource)
                .AddSource("Clarion.*")
                .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(percent / 100.0)))
                .AddOtlpExporter(exporter => Configure(exporter, options.Endpoint, "traces", logger))
                .Build();
        }
    }

    /// <summary>Starts exporting in the background. Failed exports are logged, and their data is dropped.</summary>
    /// <returns>The running exporter, or null if the endpoint is empty.</returns>
    public static OtlpExporter? Start(OtlpOptions options, Meter meter, ILogger logger) =>
        options.Endpoint.Length == 0 ? null : new OtlpExporter(options, meter, logger);

    /// <summary>Exports the pending spans and the current metrics, and then stops.</summary>
    public void Dispose()
    {
        traces?.Dispose();
        metrics.Dispose();
    }

    private static void Configure(OtlpExporterOptions exporter, string endpoint, string signal, ILogger logger)
    {
        exporter.Protocol = OtlpExportProtocol.HttpProtobuf;
        exporter.Endpoint = new Uri($"{endpoint}/v1/{signal}");
        exporter.HttpClientFactory = () => new HttpClient(new ExportFailureLogger(signal, logger))
        {
            Timeout = ExportTimeout,
        };
    }
}

/// <summary>The settings of an <see cref="OtlpExporter"/>.</summary>
/// <param name="Endpoint">The URL of the collector without <c>/v1</c>. An empty string disables the export.</param>
/// <param name="Component">The name of the component, such as <c>speaker</c>.</param>
/// <param name="Version">The version of Clarion.</param>
public sealed record OtlpOptions(string Endpoint, string Component, string Version)
{
    /// <summary>The percentage of root spans to sample, from 0 to 100, or null for a component without spans.</summary>
    public int? TracePercent { get; init; }
}
