using Clarion.Components;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Inputs;
using Microsoft.Extensions.Logging;

namespace Clarion.Commands.Components;

/// <summary>Implements <c>clarion gateway-controller</c>, which runs the Gateway control plane.</summary>
internal sealed class GatewayControllerCommand : ComponentCommand
{
    private readonly Setting<int> proxyPort = new(
        "--proxy-port", null,
        "Port from which the proxies fetch their configuration, from 1 to 65535. Default: 9443.",
        9443, OptionParsers.CreateIntegerParser(1, 65535))
    {
        HelpName = "PORT",
    };

    private readonly Setting<bool> ingress = new(
        "--ingress", null,
        "Also serve Ingresses, and make the Gateway API CRDs optional. Requires the RBAC permissions that the Helm "
        + "value ingress.enabled adds.",
        false, OptionParsers.ParseFlag);

    private readonly Setting<NamespaceBudgets> budgets = new(
        "--budgets", null,
        "Limits for each namespace, as a comma-separated list of BUDGET=LIMIT for all namespaces and "
        + "NAMESPACE/BUDGET=LIMIT for one. Default: "
        + $"{string.Join(", ", Budget.All.Select(budget => $"{budget}={budget.DefaultLimit}"))}.",
        NamespaceBudgets.Default, NamespaceBudgets.Parse)
    {
        HelpName = "LIST",
    };

    private readonly Option<bool> allowExternalNames = new("--allow-external-names")
    {
        Description = "Allow ExternalName Services and private JWKS URLs. Routes can then reach any host that the "
            + "proxies can.",
    };

    private readonly Setting<string> defaultClass = new(
        "--default-lb-class", null,
        "The spec.loadBalancerClass of the Services of Gateways and IngressClasses, unless a TrafficPolicy sets one. "
        + "Default: no class.",
        "", OptionParsers.ParseText)
    {
        HelpName = "CLASS",
    };

    public GatewayControllerCommand()
        : base(
            "gateway-controller",
            "Run the Gateway control plane, which configures the proxies.",
            "clarion gateway-controller", [])
    {
        Add(proxyPort);
        Add(ingress);
        Add(budgets);
        Add(allowExternalNames);
        Add(defaultClass);
    }

    protected override HostedComponent CreateComponent(
        ParseResult parsed, KubernetesClient client, ILoggerFactory loggers)
    {
        var identity = parsed.GetValue(PodName) is { Length: > 0 } pod ? pod : Environment.MachineName;
        var component = new GatewayControllerComponent(
            identity, parsed.GetRequiredValue(Namespace), parsed.GetValue(proxyPort), client, TimeProvider.System,
            loggers, parsed.GetValue(ingress))
        {
            Budgets = parsed.GetRequiredValue(budgets),
            AllowsExternalNames = parsed.GetValue(allowExternalNames),
            DefaultLoadBalancerClass = parsed.GetValue(defaultClass) is { Length: > 0 } name ? name : null,
        };
        return new HostedComponent(
            component.RunAsync, () => component.NotLiveReason, () => component.NotReadyReason, component.Meter);
    }
}
