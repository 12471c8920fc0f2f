using Clarion.Api.Meta;
using Clarion.Api.Networking;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Interprets the command line of an ingress-nginx controller.</summary>
internal sealed class NginxArguments
{
    /// <summary>The arguments that other parts of the migration convert or check.</summary>
    private static readonly HashSet<string> Converted =
    [
        "configmap", "tcp-services-configmap", "udp-services-configmap", "controller-class", "ingress-class",
        "ingress-class-by-name", "watch-ingress-without-class", "default-ssl-certificate", "enable-ssl-passthrough",
        "update-status", "publish-status-address",
    ];

    /// <summary>The arguments that clients cannot notice, or that only affect the status of Ingresses.</summary>
    private static readonly HashSet<string> Internal =
    [
        "publish-service", "update-status-on-shutdown", "status-update-interval",
        "report-node-internal-ip-address", "election-id", "election-ttl", "disable-leader-election", "sync-period",
        "sync-rate-limit", "disable-sync-events", "dynamic-configuration-retries", "profiling", "profiler-port",
        "profiler-address", "health-check-path", "health-check-timeout", "healthz-port", "healthz-host",
        "enable-metrics", "metrics-per-host", "metrics-per-undefined-host", "report-status-classes", "time-buckets",
        "length-buckets", "size-buckets", "bucket-factor", "max-buckets", "exclude-socket-metrics",
        "monitor-max-batch-size", "http-port", "https-port", "ssl-passthrough-proxy-port", "default-server-port",
        "status-port", "stream-port", "internal-logger-address", "validating-webhook", "validating-webhook-key",
        "validating-webhook-certificate", "disable-full-test", "enable-annotation-validation", "deep-inspect",
        "shutdown-grace-period", "post-shutdown-grace-period", "maxmind-mirror", "maxmind-license-key",
        "maxmind-edition-ids", "maxmind-retries-count", "maxmind-retries-timeout", "v", "logtostderr",
        "disable-svc-external-name",
    ];

    private readonly Dictionary<string, string> values = new(StringComparer.Ordinal);

    /// <param name="words">The words after the executable. The last occurrence of an argument wins.</param>
    public NginxArguments(IReadOnlyList<string> words)
    {
        for (var index = 0; index < words.Count; index++)
        {
            var parts = words[index].TrimStart('-').Split('=', 2);
            var isValueNext = index + 1 < words.Count && !words[index + 1].StartsWith('-');
            if (parts is [var name, var value])
                values[name] = value;
            else
                values[parts[0]] = isValueNext ? words[++index] : "true";
        }
    }

    /// <summary>The value of the annotation <c>kubernetes.io/ingress.class</c> that the controller serves.</summary>
    public string LegacyClass => Find("ingress-class") ?? IngressClassSelector.NginxClassName;

    public bool WatchesIngressesWithoutClass => IsTrue("watch-ingress-without-class");

    /// <summary>Returns the value of an argument, or null if it is missing or empty.</summary>
    public string? Find(string name) => values.GetValueOrDefault(name) is { Length: > 0 } value ? value : null;

    /// <summary>Returns the object that an argument names as NAMESPACE/NAME, or null.</summary>
    public ObjectKey? FindKey(string name) =>
        Find(name)?.Split('/') is [var ns, var objectName] ? new ObjectKey(ns, objectName) : null;

    public bool IsTrue(string name) => Find(name) is "1" or "t" or "T" or "true" or "True" or "TRUE";

    public bool Selects(IngressClass ingressClass) =>
        ingressClass.Spec.Controller == (Find("controller-class") ?? "k8s.io/ingress-nginx")
        || (IsTrue("ingress-class-by-name") && ingressClass.Metadata.Name == LegacyClass);

    /// <summary>Reports every argument that is neither converted nor known to be harmless.</summary>
    public void ReportDifferences(ObjectReport report)
    {
        foreach (var (name, value) in values.Where(entry => !Internal.Contains(entry.Key)))
        {
            if (FindDifference(name, value) is not var (impact, detail, fix))
                continue;
            var cannotProtect = name is "default-ssl-certificate" or "publish-status-address" or "update-status";
            report.Add(LostSetting.Create($"--{name}", detail, fix, impact) with { CannotProtect = cannotProtect });
        }
    }

    private (LossImpact Impact, string Detail, string Fix)? FindDifference(string name, string value) => name switch
    {
        _ when Converted.Contains(name) && value.Contains('$', StringComparison.Ordinal) => (
            LossImpact.NotChecked, $"The value {UserText.QuoteUrl(value)} depends on a variable.",
            "Replace the variable with its value, or run the command on the cluster."),
        _ when Converted.Contains(name) => null,
        "watch-namespace" or "watch-namespace-selector" or "default-backend-service" when value.Length == 0 => null,
        "disable-catch-all" or "enable-ssl-chain-completion" or "enable-topology-aware-routing"
            when !IsTrue(name) => null,
        "annotations-prefix" when value == "nginx.ingress.kubernetes.io" => null,
        "annotations-prefix" => (
            LossImpact.AccessControl, $"Clarion does not apply the annotations with the prefix {value}.",
            "Copy each of them to the prefix nginx.ingress.kubernetes.io."),
        "watch-namespace" or "watch-namespace-selector" => (
            LossImpact.AccessControl,
            $"ingress-nginx serves only the namespaces \"{value}\", but Clarion serves a class in all namespaces.",
            "Remove the class from the Ingresses of other namespaces, and restrict it with an admission policy."),
        "disable-catch-all" => (
            LossImpact.AccessControl, "Clarion also serves the catch-all Ingresses that ingress-nginx ignores.",
            "Remove spec.defaultBackend from the Ingresses, and forbid it with an admission policy."),
        "default-backend-service" => (
            LossImpact.Setting, $"Requests that match no rule get Clarion's 404 response instead of going to {value}.",
            "To keep that backend, create an Ingress that has only spec.defaultBackend."),
        "enable-ssl-chain-completion" => (
            LossImpact.Setting, "Clarion does not download missing intermediate certificates.",
            "Store the complete chain in tls.crt."),
        "enable-topology-aware-routing" => (
            LossImpact.Tuning, "The preference for endpoints in the same zone is not converted.",
            "Check that you do not need it."),

        // The value is omitted because it could be a credential.
        _ => (
            LossImpact.NotChecked, "The effect of this argument of ingress-nginx is unknown.",
            "Check that it does not restrict access."),
    };
}
