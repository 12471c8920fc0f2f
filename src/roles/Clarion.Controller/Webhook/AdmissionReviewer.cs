using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Admission;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Model.Admission;
using Clarion.Model.Refusals;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Microsoft.AspNetCore.Http;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Answers whether a write may be stored. It decides by the caches, and has refusals confirmed. In doubt it allows; the
/// roles check everything again.
/// </summary>
internal sealed class AdmissionReviewer(
    ControllerInformers informers, KubernetesClient client, ControllerOptions options, TimeProvider time)
{
    private readonly RefusalConfirmation confirmation = new(client, options.Namespace, time);

    /// <summary>One call at a time.</summary>
    /// <exception cref="JsonException">The object is not of its kind.</exception>
    public async Task<AdmissionResponse> ReviewAsync(AdmissionRequest request, CancellationToken cancellationToken)
    {
        var verdict = informers.Needed.All(informer => informer.IsSynced) && WriteOf(request) is { } write
            ? await ValidateAsync(write, cancellationToken)
            : AdmissionVerdict.Fine;
        var status = verdict.Refusals.IsEmpty ? null
            : new Status(Explain(verdict.Refusals), "Forbidden", StatusCodes.Status403Forbidden);
        return new(
            request.Uid, status is null, status, [.. verdict.Warnings.Select(each => $"{each} ({each.Reason})")]);
    }

    private static string Explain(IEnumerable<Refusal> refusals) => string.Join('\n',
        from alike in refusals.GroupBy(refusal => refusal.Reason)
        let text = RefusalReasons.Catalogue[alike.Key]
        select $"{string.Join('\n', alike)}\n{text.Code}: {text.Sentence} {text.Remedy}");

    private static ProposedWrite? WriteOf(AdmissionRequest request)
    {
        ProposedWrite? As<T>(ObjectKind<T> kind)
            where T : ApiObject => request.Kind?.Kind == kind.Kind && (request.NewObject ?? request.OldObject).HasValue
            ? new(kind.Kind, request.OldObject?.Deserialize(kind.Json), request.NewObject?.Deserialize(kind.Json))
            : null;
        return As(Kinds.IPAddressPool) ?? As(Kinds.L2Advertisement) ?? As(Kinds.BgpAdvertisement)
            ?? As(Kinds.BgpPeer) ?? As(Kinds.Community) ?? As(Kinds.BfdProfile);
    }

    private async Task<AdmissionVerdict> ValidateAsync(ProposedWrite write, CancellationToken cancellationToken)
    {
        var cached = informers.Configuration.ReadInput();
        var verdict = Validate(write, cached);
        return await confirmation.ReadAgainAsync(cached, write, verdict.Refusals, cancellationToken) is { } fresh
            ? Validate(write, fresh) : verdict;
    }

    private AdmissionVerdict Validate(ProposedWrite write, ConfigurationInput present) => AdmissionCheck.Validate(
        write, options.Namespace, present,
        informers.Services.Store.Objects.Where(service => ServiceParser.IsOurs(service, options.LoadBalancerClass)));
}
