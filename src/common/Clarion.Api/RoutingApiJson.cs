using System.Text.Json.Serialization;
using Clarion.Api.Certificates;
using Clarion.Api.Core;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;

namespace Clarion.Api;

/// <summary>
/// Source-generated JSON serialization for the resources of Gateway API and Ingress. Native AOT compiles all types of a
/// context if one is used, so a separate context keeps these types out of clarion-node.
/// </summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(SecondsTimeConverter)])]
[JsonSerializable(typeof(ObjectList<Ingress>))]
[JsonSerializable(typeof(ObjectList<IngressClass>))]
[JsonSerializable(typeof(ObjectList<TrafficPolicy>))]
[JsonSerializable(typeof(ObjectList<GatewayClass>))]
[JsonSerializable(typeof(ObjectList<Gateway>))]
[JsonSerializable(typeof(ObjectList<HttpRoute>))]
[JsonSerializable(typeof(ObjectList<GrpcRoute>))]
[JsonSerializable(typeof(ObjectList<StreamRoute>))]
[JsonSerializable(typeof(ObjectList<ListenerSet>))]
[JsonSerializable(typeof(ObjectList<BackendTlsPolicy>))]
[JsonSerializable(typeof(ObjectList<UnsupportedPolicy>))]
[JsonSerializable(typeof(ObjectList<ForeignPolicy>))]
[JsonSerializable(typeof(ForeignPolicyTarget))]
[JsonSerializable(typeof(ObjectList<ReferenceGrant>))]
[JsonSerializable(typeof(ObjectList<CaConfigMap>))]
[JsonSerializable(typeof(ObjectList<ClusterTrustBundle>))]
public sealed partial class RoutingApiJson : JsonSerializerContext;
