using Clarion.Api;
using Clarion.Api.Networking;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController.Ingresses;

/// <summary>Holds the informers for Ingresses and IngressClasses. They stay empty unless Ingress is enabled.</summary>
internal sealed class IngressInformers(KubernetesClient client, bool isEnabled, TimeProvider time, ILogger logger)
{
    public bool IsEnabled => isEnabled;

    public Informer<IngressClass> Classes { get; } = new(client, Kinds.IngressClass, InformerScope.All, time, logger);

    public Informer<Ingress> Ingresses { get; } = new(client, Kinds.Ingress, InformerScope.All, time, logger);

    /// <summary>The informers that the controller must run.</summary>
    public IEnumerable<IInformer> All => isEnabled ? [Classes, Ingresses] : [];
}
