using Clarion.Components;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;
using Clarion.Translation.Views;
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

    private readonly Option<bool> multiTenancy = new(TrustOptions.MultiTenancyOption)
    {
        Description = "Restrict Ingresses, and routes on another namespace's Gateway, to the hostnames that --domains "
            + "assigns to their namespace.",
    };

    private readonly Setting<Tenancy> domains = new(
        TrustOptions.DomainsOption, null,
        "The namespaces of each domain, as a comma-separated list of DOMAIN=NAMESPACE+NAMESPACE. A domain is a "
        + "hostname, a wildcard, or an asterisk for all other names. Requires --multi-tenancy.",
        TrustOptions.ParseDomains(""), TrustOptions.ParseDomains)
    {
        HelpName = "LIST",
    };

    private readonly Setting<int> mebibytes = new(
        TrustOptions.MebibytesOption, null,
        "Limit on the summed size of each namespace's objects, in MiB. Requires --multi-tenancy.",
        NamespaceLimits.DefaultMebibytes, OptionParsers.CreateIntegerParser(1, 1024))
    {
        HelpName = "NUMBER",
    };

    private readonly Setting<int> ports = new(
        TrustOptions.PortsOption, null,
        "Limit on the ports of each namespace's Gateways and ListenerSets. Requires --multi-tenancy.",
        NamespaceLimits.DefaultPorts, OptionParsers.CreateIntegerParser(0, ushort.MaxValue))
    {
        HelpName = "NUMBER",
    };

    private readonly Option<bool> allowExternalNames = new(TrustOptions.ExternalNamesOption)
    {
        Description = "Allow ExternalName Services in routes and TrafficPolicies. With --multi-tenancy, Ingresses and "
            + "private JWKS URLs need this option too.",
    };

    private readonly Option<bool> allowControlPlane = new(TrustOptions.ControlPlaneOption)
    {
        Description = "Allow the API server and the kubelet's port as backends.",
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
        Add(multiTenancy);
        Add(domains);
        Add(mebibytes);
        Add(ports);
        Add(allowExternalNames);
        Add(allowControlPlane);
        Add(defaultClass);
        Validators.Add(result =>
        {
            Option[] dependents = result.GetValue(multiTenancy) ? [] : [domains, mebibytes, ports];
            if (Array.Find(dependents, option => result.GetResult(option) is { Implicit: false }) is { } unused)
                result.AddError($"{unused.Name} has no effect without {multiTenancy.Name}. Set both or neither.");
        });
    }

    protected override HostedComponent CreateComponent(
        ParseResult parsed, KubernetesClient client, ILoggerFactory loggers)
    {
        var identity = parsed.GetValue(PodName) is { Length: > 0 } pod ? pod : Environment.MachineName;
        var component = new GatewayControllerComponent(
            identity, parsed.GetRequiredValue(Namespace), parsed.GetValue(proxyPort), client, TimeProvider.System,
            loggers, parsed.GetValue(ingress))
        {
            Trust = new TrustOptions(
                parsed.GetValue(multiTenancy) ? parsed.GetRequiredValue(domains) : Tenancy.Off,
                parsed.GetValue(allowExternalNames),
                parsed.GetValue(allowControlPlane))
            {
                Limits = parsed.GetValue(multiTenancy)
                    ? NamespaceLimits.FromMebibytes(parsed.GetValue(mebibytes), parsed.GetValue(ports))
                    : NamespaceLimits.None,
            },
            DefaultLoadBalancerClass = parsed.GetValue(defaultClass) is { Length: > 0 } name ? name : null,
        };
        return new HostedComponent(
            component.RunAsync, () => component.NotLiveReason, () => component.NotReadyReason, component.Meter)
        {
            View = (ServedView.Path, component.ServedViewHandler),
        };
    }
}
