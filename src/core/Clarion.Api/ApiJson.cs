using System.Text.Json.Serialization;
using Clarion.Api.Admission;
using Clarion.Api.Authentication;
using Clarion.Api.Authorization;
using Clarion.Api.Certificates;
using Clarion.Api.Cilium;
using Clarion.Api.Coordination;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Api.Reports;

namespace Clarion.Api;

/// <summary>
/// Source-generated JSON serialization for all Kubernetes API types. Fields that the records do not declare are
/// ignored.
/// </summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(SecondsTimeConverter)])]
[JsonSerializable(typeof(ObjectList<Service>))]
[JsonSerializable(typeof(ObjectList<Node>))]
[JsonSerializable(typeof(ObjectList<Namespace>))]
[JsonSerializable(typeof(ObjectList<Pod>))]
[JsonSerializable(typeof(ObjectList<ConfigMap>))]
[JsonSerializable(typeof(ObjectList<Secret>))]
[JsonSerializable(typeof(ObjectList<Event>))]
[JsonSerializable(typeof(ObjectList<EndpointSlice>))]
[JsonSerializable(typeof(ObjectList<Ingress>))]
[JsonSerializable(typeof(ObjectList<IngressClass>))]
[JsonSerializable(typeof(ObjectList<HostOwnership>))]
[JsonSerializable(typeof(ObjectList<Lease>))]
[JsonSerializable(typeof(ObjectList<IPAddressPool>))]
[JsonSerializable(typeof(ObjectList<ConfigurationState>))]
[JsonSerializable(typeof(ObjectList<L2Advertisement>))]
[JsonSerializable(typeof(ObjectList<BgpAdvertisement>))]
[JsonSerializable(typeof(ObjectList<BgpPeer>))]
[JsonSerializable(typeof(ObjectList<Community>))]
[JsonSerializable(typeof(ObjectList<BfdProfile>))]
[JsonSerializable(typeof(ObjectList<FrrConfiguration>))]
[JsonSerializable(typeof(ObjectList<CiliumIpPool>))]
[JsonSerializable(typeof(ObjectList<ServiceL2Status>))]
[JsonSerializable(typeof(ObjectList<ServiceBgpStatus>))]
[JsonSerializable(typeof(ObjectList<SpeakerReport>))]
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
[JsonSerializable(typeof(ObjectList<TokenReview>))]
[JsonSerializable(typeof(ObjectList<SubjectAccessReview>))]
[JsonSerializable(typeof(ObjectList<ValidatingWebhookConfiguration>))]
[JsonSerializable(typeof(AdmissionReview))]
[JsonSerializable(typeof(TokenRequest))]
[JsonSerializable(typeof(Status))]
public sealed partial class ApiJson : JsonSerializerContext;
