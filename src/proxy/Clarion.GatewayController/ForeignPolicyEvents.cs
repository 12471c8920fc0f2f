using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;

namespace Clarion.GatewayController;

/// <summary>Provides the Warning Events for the targets of other products' policies.</summary>
internal static class ForeignPolicyEvents
{
    /// <param name="result">The leader's result, or null if there is none yet.</param>
    public static IEnumerable<(ObjectReference Target, Diagnostic Problem)> Find(TranslationResult? result) =>
        from entry in result?.ForeignPolicies ?? []
        let target = new ObjectReference
        {
            ApiVersion = Kinds.Gateway.ApiVersion,
            Kind = entry.Key.Kind,
            Namespace = entry.Key.Key.Namespace,
            Name = entry.Key.Key.Name,
            Uid = entry.Value.Uid,
        }
        from diagnostic in entry.Value.Diagnostics
        where diagnostic.Code != nameof(RoutingReason.SettingAcknowledged)
        select (target, diagnostic);
}
