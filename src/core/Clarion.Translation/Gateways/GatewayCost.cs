using System.Runtime.CompilerServices;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Gateways;

/// <summary>Estimates what Gateways and ListenerSets cost, without parsing their certificates.</summary>
internal sealed class GatewayCost(GatewayObjects objects)
{
    /// <summary>The bytes of a listener and its status, apart from the text in the spec.</summary>
    private const int ListenerBytes = 512;

    private static readonly ConditionalWeakTable<object, StrongBox<long>> SizesBySpec = [];

    private BackendResolver? backends;

    /// <param name="set">A ListenerSet of the Gateway, or null for the charges of the Gateway itself.</param>
    public List<Charge> GetCharges(Gateway gateway, ListenerSet? set)
    {
        var listeners = set?.Spec.Listeners ?? gateway.Spec.Listeners;
        var owner = (set is null ? "Gateway" : "ListenerSet", (set?.Metadata ?? gateway.Metadata).Namespace ?? "");
        var specBytes = SizesBySpec.GetValue((object?)set?.Spec ?? gateway.Spec, MeasureSpec).Value;
        var ports = listeners.Select(listener => listener.Port)
            .Except(set is null ? [] : gateway.Spec.Listeners.Select(listener => listener.Port));
        List<Charge> charges =
        [
            new Charge(Budget.Listeners, listeners.Count),
            new Charge(Budget.ConfigBytes, specBytes + (listeners.Count * ListenerBytes)),
            .. ports.Select(port => new Charge(Budget.ProxyPorts, 1, $"{gateway.Metadata.Key}:{port}")),
        ];

        var secrets = listeners.SelectMany(listener => listener.Tls?.CertificateRefs ?? []);
        if (set is null && gateway.Spec.Tls?.Backend?.ClientCertificateRef is { } clientCertificate)
            secrets = secrets.Append(clientCertificate);
        charges.AddRange(secrets.Distinct().SelectMany(secret => CertificateCharges.ForSecret(owner, secret, objects)));
        foreach (var listener in listeners)
        {
            charges.AddRange(GetClientCaCharges(gateway, listener));
            charges.AddRange(GetAuthCharges(gateway, set, listener));
        }

        return charges;
    }

    private static StrongBox<long> MeasureSpec(object spec) => new(spec is GatewaySpec gateway
        ? ConfigSize.Measure(gateway, ApiJson.Default.GatewaySpec)
        : ConfigSize.Measure((ListenerSetSpec)spec, ApiJson.Default.ListenerSetSpec));

    private IEnumerable<Charge> GetClientCaCharges(Gateway gateway, Listener listener)
    {
        if (listener.Protocol is not ("HTTPS" or "TLS"))
            return [];
        var references = ClientValidationReader.FindValidation(gateway, listener.Port)?.CaCertificateRefs ?? [];
        return references.SelectMany(reference =>
            CertificateCharges.ForCaBundle(("Gateway", gateway.Metadata.Namespace ?? ""), reference, objects));
    }

    private IEnumerable<Charge> GetAuthCharges(Gateway gateway, ListenerSet? set, Listener listener)
    {
        if (listener.Filters is null)
            return [];
        backends ??= new BackendResolver(objects, null);
        return new ListenerAuth(listener, gateway, set, backends).Backends.SelectMany(backends.GetCharges);
    }
}
