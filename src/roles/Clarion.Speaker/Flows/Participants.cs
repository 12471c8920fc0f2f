using Clarion.Api.Core;
using Clarion.Inputs.Flows;
using Clarion.Membership;

namespace Clarion.Speaker.Flows;

/// <summary>
/// The nodes whose kernels live and have rules. Rules outlast their speaker but not a reboot, so a node stays while its
/// speaker is away, and one that was gone comes back only with its speaker.
/// </summary>
internal sealed class Participants(NodeName self)
{
    /// <summary>Well within the lease of a node's rules.</summary>
    private static readonly TimeSpan AbsenceMax = TimeSpan.FromMinutes(5);

    private Dictionary<string, Instant>? lastSeen;

    /// <returns>By name.</returns>
    public List<Node> Update(IEnumerable<Node> nodes, FlowNodes facts, MembershipState heard, Instant now)
    {
        var (next, taking) = (new Dictionary<string, Instant>(), new List<Node>());
        foreach (var node in nodes.OrderBy(node => node.Metadata.Name, StringComparer.Ordinal))
        {
            var name = node.Metadata.Name;
            Instant? seen = heard.Members.GetValueOrDefault(new(name)) switch
            {
                _ when name == self.Value => now,
                MemberStatus.Present => now,
                MemberStatus.Gone or MemberStatus.Unheard => null,
                MemberStatus.Unknown when facts.HasSpeaker(node) => now,
                // Without a speaker pod nobody pings it.
                _ when !heard.Members.ContainsKey(new(name)) && !facts.IsReady(node) => null,
                _ when lastSeen is null => facts.HasHadSpeaker(node) ? now : null,
                _ => lastSeen.TryGetValue(name, out var last) && now - last < AbsenceMax ? last : null,
            };
            if (seen is null)
                continue;
            next[name] = seen.Value;
            taking.Add(node);
        }

        lastSeen = next;
        return taking;
    }
}
