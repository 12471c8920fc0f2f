using Clarion.Api.Meta;

namespace Clarion.Api.Cilium;

/// <summary>cilium.io/v2 CiliumLoadBalancerIPPool. Clarion reads only its name, to warn that it exists.</summary>
public sealed record CiliumIpPool : ApiObject;
