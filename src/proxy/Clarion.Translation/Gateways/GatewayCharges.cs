using System.Runtime.CompilerServices;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Translation.Backends;
using Clarion.Translation.Budgets;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Gateways;

/// <summary>Charges the listeners of Gateways and ListenerSets, without parsing their certificates.</summary>
internal sealed class GatewayCharges(GatewayObjects objects)
{
    private static readonly ConditionalWeakTable<object, StrongBox<long>> SizesBySpec = [];

    private BackendResolver? backends;

    /// <param name="set">A ListenerSet of the Gateway, or null for the charges of the Gateway itself.</param>
    public void Add(WorkMeter meter, Gateway gateway, ListenerSet? set)
    {
        var listeners = set?.Spec.Listeners ?? gateway.Spec.Listeners;
        var owner = (set is null ? "Gateway" : "ListenerSet", (set?.Metadata ?? gateway.Metadata).Namespace ?? "");
        meter.Add(Budget.Listeners, listeners.Count);
        meter.AddConfig(SizesBySpec.GetValue((object?)set?.Spec ?? gateway.Spec, MeasureSpec).Value);
        var ports = listeners.Select(listener => listener.Port)
            .Except(set is null ? [] : gateway.Spec.Listeners.Select(listener => listener.Port));
        meter.Add(ports.Select(port => new Charge(Budget.ProxyPorts, 1, $"{gateway.Metadata.Key}:{port}")));

        var secrets = listeners.SelectMany(listener => listener.Tls?.CertificateRefs ?? []);
        if (set is null && gateway.Spec.Tls?.Backend?.ClientCertificateRef is { } clientCertificate)
            secrets = secrets.Append(clientCertificate);
        foreach (var secret in meter.Visit(secrets).Distinct())
            meter.Add(CertificateCharges.ForSecret(owner, secret, objects));
        foreach (var listener in meter.Visit(listeners))
        {
            meter.Add(GetClientCaCharges(gateway, listener));
            meter.Add(GetAuthCharges(gateway, set, listener));
        }
    }

    private static StrongBox<long> MeasureSpec(object spec) => new(spec is GatewaySpec gateway
        ? WorkMeter.GetLength(gateway, RoutingApiJson.Default.GatewaySpec)
        : WorkMeter.GetLength((ListenerSetSpec)spec, RoutingApiJson.Default.ListenerSetSpec));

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
