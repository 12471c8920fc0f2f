using Clarion.Components;
using Clarion.Controller;
using Clarion.Kubernetes.Client;
using Microsoft.Extensions.Logging;

namespace Clarion.Commands.Components;

/// <summary>Implements <c>clarion controller</c>, which runs the controller.</summary>
internal sealed class ControllerCommand : ComponentCommand
{
    private readonly Setting<ImmutableArray<string>> addresses = new(
        "--addresses", null,
        "Comma-separated CIDRs and ranges for the IPAddressPool and the L2Advertisement named clarion, which the "
        + "controller maintains. Requires the RBAC permissions that the Helm value addresses adds.",
        [], text => [.. text.Split(',', StringSplitOptions.TrimEntries)])
    {
        HelpName = "RANGES",
    };

    private readonly Setting<string> webhookMode = new(
        "--webhook-mode", null, "Admission webhook mode: enabled or disabled. Default: disabled.", "disabled",
        text => text is "enabled" or "disabled" ? text : throw new FormatException("Use enabled or disabled."))
    {
        HelpName = "MODE",
    };

    private readonly Setting<int> webhookPort = new(
        "--webhook-port", null,
        "Port of the admission webhook, from 1 to 65535. Default: 9443.",
        9443, OptionParsers.CreateIntegerParser(1, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<bool> removeDeadEndpoints = new(
        "--remove-dead-endpoints", null,
        "Mark the pods of a node as not ready as soon as the speakers report the node dead. Requires the RBAC "
        + "permissions that the Helm value controller.removeDeadEndpoints adds.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<string> gatewayNamespace = new(
        "--gateway-namespace", null,
        "Namespace of the Gateway proxies. Default: the value of --namespace.",
        "", OptionParsers.ParseText)
    {
        HelpName = "NAMESPACE",
    };

    private readonly Setting<bool> ingress = new(
        "--ingress", null, "Include the backends of Clarion's Ingresses in --remove-dead-endpoints.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<ImmutableArray<IpAddress>> ingressIps = new(
        "--ingress-ips", null,
        "Comma-separated IPs that are reserved for the Service in --gateway-namespace that requests them.",
        // An invalid IP must not stop all allocation. The gateway controller reports it on the IngressClass.
        [], text => IpAddress.ParseDistinct(text.Split(',')))
    {
        HelpName = "IPS",
    };

    private readonly Setting<ImmutableArray<IpAddress>> vips = new(
        "--vips", null,
        "Comma-separated virtual IPs of the API server, which no Service gets. The addresses of clarion vip pods in "
        + "kube-system are reserved without this option.",
        [], text => [.. text.Split(',').Select(ParseAddress)])
    {
        HelpName = "IPS",
    };

    public ControllerCommand()
        : base(
            "controller",
            "Run the controller, which allocates load balancer IPs to Services.",
            "clarion controller --kubeconfig ~/.kube/config",
            [
                ("--ml-secret-name", "METALLB_ML_SECRET_NAME"), ("--deployment", "METALLB_DEPLOYMENT"),
                ("--pprof-bind-address", null), ("--disable-cert-rotation", null), ("--cert-dir", null),
                ("--cert-service-name", null), ("--webhook-secret", null),
                ("--webhook-http2", null), ("--tls-min-version", null), ("--tls-cipher-suites", null),
                ("--tls-curve-preferences", null), ("--metrics-cert-dir", null),
            ])
    {
        AddServiceOptions();
        Add(addresses);
        Add(webhookMode);
        Add(webhookPort);
        Add(removeDeadEndpoints);
        Add(gatewayNamespace);
        Add(ingress);
        Add(ingressIps);
        Add(vips);
    }

    protected override HostedComponent CreateComponent(
        ParseResult parsed, KubernetesClient client, ILoggerFactory loggers)
    {
        // Outside a pod, use the host name as the leader election identity, as other Kubernetes controllers do.
        var identity = parsed.GetValue(PodName) is { Length: > 0 } pod ? pod : Environment.MachineName;
        var options = new ControllerOptions(identity, parsed.GetRequiredValue(Namespace))
        {
            LoadBalancerClass = parsed.GetRequiredValue(LoadBalancerClass),
            Addresses = parsed.GetValue(addresses),
            OrphanGrace = parsed.GetValue(OrphanGrace),
            WebhookPort = parsed.GetValue(webhookMode) == "enabled" ? parsed.GetValue(webhookPort) : null,
            ShouldRemoveDeadEndpoints = parsed.GetValue(removeDeadEndpoints),
            IsIngressEnabled = parsed.GetValue(ingress),
            IngressAddresses = parsed.GetValue(ingressIps),
            VipAddresses = parsed.GetValue(vips),
            GatewayNamespace = parsed.GetValue(gatewayNamespace) is { Length: > 0 } ns ? ns : null,
        };
        var component = new ControllerComponent(options, client, TimeProvider.System, loggers);
        return new HostedComponent(
            component.RunAsync, () => component.NotLiveReason, () => component.NotReadyReason, component.Meter);
    }

    private static IpAddress ParseAddress(string text) => IpAddress.TryParse(text, out var address)
        ? address
        : throw new FormatException("Use IP addresses without prefix lengths, such as 192.0.2.5,2001:db8::5.");
}
