using Clarion.Api.Gateways;
using Clarion.Api.Meta;

namespace Clarion.Translation.Inputs;

/// <summary>The ports of a Gateway or IngressClass, each of which needs a proxy port.</summary>
/// <param name="Owner">The key for <see cref="GatewayObjects.FindProxyPort"/>.</param>
/// <param name="Gateway">The Gateway for which the EndpointSlices are signed.</param>
/// <param name="Service">The Service whose EndpointSlices record the proxy ports.</param>
public sealed record PortRequest(ObjectKey Owner, Gateway Gateway, ObjectKey Service, ValueArray<int> Ports);
