using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses;

/// <summary>Reports each request that lacks consent, both to its own Ingress and to the owner of the host.</summary>
internal sealed class HostNotices
{
    /// <summary>The limit for one Ingress, because other namespaces decide how many notices there are.</summary>
    private const int MaxNotices = 10;

    /// <summary>The requests that each Ingress of an owner is notified of, and whether they are admitted.</summary>
    private readonly Dictionary<ObjectKey, Dictionary<HostRequest, bool>> byRecipient = [];

    /// <summary>Returns the error of a request that is not admitted, or null.</summary>
    public static Diagnostic? FindError(HostVerdict verdict, HostRequest request)
    {
        if (verdict.Admits(request) || IsImplicit(request))
            return null;
        var authority = GetAuthority(verdict);
        var subject = request.IsAlias ? "An alias of the Ingress" : "The Ingress";
        var owned = authority.Key.Host.Length == 0 ? "the rules without a host" : authority.Key.Host;
        var canConsent = authority.OwnerIngress is not null && (!request.IsAlias || authority != verdict);
        var risk = request.Ingress.ControlsAccess ? " Its access controls do not apply to the owner's backends." : "";
        return RoutingReason.HostNotOwned.ToDiagnostic(
            $"{subject} is not served for {SharedHost.Describe(request.Key.Host)}, because namespace "
                + $"{authority.Owner} owns {owned}.{risk}",
            canConsent
                ? $"Use another host, or have the owner add {request.Namespace} to annotation "
                    + $"{Annotations.ShareHostsWith} of Ingress {authority.OwnerIngress!.Key}."
                : "Use another host, or have the cluster operator assign it with the annotation "
                    + $"{IngressClassAnnotations.HostOwners} of the IngressClass that serves it.");
    }

    /// <summary>Replaces the notices of a host. Either verdict can be null.</summary>
    /// <param name="changedIngresses">Receives the Ingresses whose notices have changed.</param>
    public void Replace(HostVerdict? before, HostVerdict? after, HashSet<ObjectKey> changedIngresses)
    {
        foreach (var (recipient, request) in FindUnconsented(before))
        {
            byRecipient[recipient].Remove(request);
            if (byRecipient[recipient].Count == 0)
                byRecipient.Remove(recipient);
            changedIngresses.Add(recipient);
        }

        foreach (var (recipient, request) in FindUnconsented(after))
        {
            byRecipient.TryAdd(recipient, []);
            byRecipient[recipient].Add(request, after!.Admits(request));
            changedIngresses.Add(recipient);
        }
    }

    /// <summary>Returns the notices of an Ingress. Admitted requests come first, and then the newest.</summary>
    public IReadOnlyList<Diagnostic> Get(ObjectKey ingress)
    {
        if (!byRecipient.TryGetValue(ingress, out var requests))
            return [];
        var notices = requests.OrderByDescending(entry => entry.Value)
            .ThenByDescending(entry => entry.Key.Ingress.Ingress.Metadata.CreationTimestamp)
            .ThenBy(entry => entry.Key.Ingress.Key).ThenBy(entry => entry.Key.Key.Host, StringComparer.Ordinal)
            .Take(MaxNotices).Select(entry => CreateNotice(entry.Key, entry.Value)).ToList();
        if (requests.Count - MaxNotices is > 0 and var omitted)
            notices[^1] = notices[^1] with { Detail = $"{notices[^1].Message} Attempts not shown: {omitted}." };
        return RoutingDiagnostics.ForObject(IngressNames.Kind, ingress, notices);
    }

    private static HostVerdict GetAuthority(HostVerdict verdict) =>
        verdict is { Owner: null, Reservation: { } wildcard } ? wildcard : verdict;

    /// <summary>Every default backend is a candidate for unknown hosts, although few are meant for them.</summary>
    private static bool IsImplicit(HostRequest request) => request is { Key.Host: "", IsRouting: false };

    private static IEnumerable<(ObjectKey Recipient, HostRequest Request)> FindUnconsented(HostVerdict? verdict)
    {
        if (verdict is null || GetAuthority(verdict) is not { OwnerIngress: { } recipient } authority)
            return [];
        return
            from request in verdict.Requests
            let isUninvited = request.IsRouting && !authority.HasConsent(request.Namespace)
            where !IsImplicit(request) && (isUninvited || !verdict.Admits(request))
            select (recipient.Key, request);
    }

    private static Diagnostic CreateNotice(HostRequest request, bool isAdmitted)
    {
        var host = SharedHost.Describe(request.Key.Host);
        if (isAdmitted)
        {
            return RoutingReason.HostShared.ToDiagnostic(
                $"Ingress {request.Ingress.Key} adds paths for {host}, which the class nginx allows by default.");
        }

        return RoutingReason.HostRequestRejected.ToDiagnostic(
            $"Ingress {request.Ingress.Key} tried to serve {host}, and was rejected.",
            request.IsAlias ? "Have that namespace remove the alias." : null);
    }
}
