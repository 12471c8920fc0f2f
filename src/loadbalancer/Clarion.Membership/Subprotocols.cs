using Clarion.Membership.Claims;
using Clarion.Membership.Interfaces;
using Clarion.Membership.Paths;

namespace Clarion.Membership;

/// <summary>The parts of the <see cref="MembershipProtocol"/> that send messages or probes to the peers.</summary>
internal sealed record Subprotocols(
    Challenger Challenger,
    FailureDetector Detector,
    ClaimExchange Claims,
    InterfaceExchange Interfaces,
    Heartbeats Heartbeats,
    PathMonitor Paths);
