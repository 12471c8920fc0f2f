using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Membership.ControlPlane;

namespace Clarion.Vip;

/// <summary>One agent's view of the virtual IP (VIP). The agent serves it as JSON on its status port.</summary>
/// <param name="Node">The address of the agent's node.</param>
/// <param name="Addresses">The addresses of the VIP.</param>
/// <param name="ApiPort">The TCP port of the API servers.</param>
/// <param name="Members">The agents that were running within the last hour, including this one.</param>
/// <param name="Moves">The recent moves that this agent has observed, newest first.</param>
/// <param name="KeyIds">The fingerprints of the keys. The first key encrypts.</param>
/// <param name="Problems">The problems that threaten the VIP or its next failover.</param>
public sealed record VipReport(
    string Node,
    IReadOnlyList<string> Addresses,
    int ApiPort,
    IReadOnlyList<VipMember> Members,
    IReadOnlyList<VipMove> Moves,
    IReadOnlyList<string> KeyIds,
    IReadOnlyList<VipDiagnostic> Problems)
{
    /// <summary>The HTTP path of the report.</summary>
    public const string Path = "/status";

    /// <summary>The HTTP path at which a local DELETE request removes the member in the parameter "node".</summary>
    public const string MembersPath = "/members";

    /// <summary>The node that has the VIP, or null unless there is exactly one.</summary>
    public string? Owner => Members.Where(member => member.IsOwner).ToList() is [var owner] ? owner.Node : null;

    /// <summary>Parses a report. Returns null for the JSON value <c>null</c>.</summary>
    /// <exception cref="JsonException">The text is not a report.</exception>
    public static VipReport? Parse(ReadOnlySpan<byte> json) =>
        JsonSerializer.Deserialize(json, VipJson.Default.VipReport);
}

/// <summary>A problem in a <see cref="VipReport"/>.</summary>
/// <param name="Reason">The code of a <see cref="VipReason"/>. A newer agent may have further codes.</param>
public sealed record VipDiagnostic(string Reason, string Message, string Fix)
{
    public static VipDiagnostic From(Diagnostic diagnostic) => new(diagnostic.Code, diagnostic.Message, diagnostic.Fix);
}

/// <summary>An agent in a <see cref="VipReport"/>.</summary>
/// <param name="Level">The health of its API server, or null if the agent is not running.</param>
public sealed record VipMember(string Node, VipAgentState Agent, ApiServerLevel? Level, bool IsOwner)
{
    /// <summary>Whether its certificate has a wildcard or too many DNS names to compare them.</summary>
    public bool HasUncheckedNames { get; init; }
}

/// <summary>A change of the owner.</summary>
/// <param name="From">The previous owner, or null if the agent has observed none.</param>
/// <param name="Reason">The reason, as a clause.</param>
public sealed record VipMove(DateTimeOffset Time, string? From, string To, string? Reason);

/// <summary>The state of an agent, as another agent observes it.</summary>
public enum VipAgentState
{
    Running,

    /// <summary>The agent has reported that it stops.</summary>
    Stopped,

    /// <summary>No valid message arrives from the agent, but its node has not been declared dead.</summary>
    Silent,

    /// <summary>The failure detector has declared the node dead.</summary>
    Unreachable,
}

/// <summary>Source-generated JSON serialization for <see cref="VipReport"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(VipReport))]
public sealed partial class VipJson : JsonSerializerContext;
