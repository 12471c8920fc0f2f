using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Admission;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;
using Clarion.Model.Admission;
using Clarion.Model.Services;
using Clarion.Model.Tracking;
using Microsoft.AspNetCore.Http;

namespace Clarion.Controller.Webhook;

/// <summary>
/// Validates admission requests for configuration objects. It validates against the informer caches and confirms a
/// rejection with the API server. It fails open, for example while the caches are not synced, because each component
/// validates the configuration again.
/// </summary>
internal sealed class AdmissionReviewer(
    ControllerInformers informers, KubernetesClient client, ControllerOptions options, TimeProvider time)
{
    private readonly RejectionVerifier rejectionVerifier = new(client, options.Namespace, time);

    /// <summary>Reviews one request. Calls must not overlap.</summary>
    /// <exception cref="JsonException">The object does not match the schema of its kind.</exception>
    public async Task<AdmissionResponse> ReviewAsync(AdmissionRequest request, CancellationToken cancellationToken)
    {
        var verdict = informers.Required.All(informer => informer.IsSynced) && ParseWrite(request) is { } write
            ? await ValidateAsync(write, cancellationToken)
            : AdmissionResult.Allowed;
        var status = verdict.Errors.IsEmpty ? null
            : new Status(FormatErrors(verdict.Errors), "Forbidden", StatusCodes.Status403Forbidden);
        return new AdmissionResponse(
            request.Uid, status is null, status, [.. verdict.Warnings.Select(FormatWarning)]);
    }

    private static string FormatWarning(Diagnostic warning) => $"{warning} ({warning.Code})";

    /// <summary>Formats one error per line. A fix that several errors share follows the last of them.</summary>
    private static string FormatErrors(IEnumerable<Diagnostic> errors)
    {
        var lines = new List<string>();
        foreach (var group in errors.GroupBy(error => (error.Code, error.Fix)))
        {
            foreach (var error in group.SkipLast(1))
                lines.Add(DiagnosticText.FormatProblem(error, DiagnosticPrefix.SubjectAndField));
            lines.Add($"{group.Last()} ({group.Key.Code})");
        }

        return string.Join('\n', lines);
    }

    private static ProposedWrite? ParseWrite(AdmissionRequest request)
    {
        ProposedWrite? ParseAs<T>(ObjectKind<T> kind)
            where T : ApiObject
        {
            if (request.Kind?.Kind != kind.Kind || !(request.NewObject ?? request.OldObject).HasValue)
                return null;
            return new ProposedWrite(
                kind.Kind, request.OldObject?.Deserialize(kind.Json), request.NewObject?.Deserialize(kind.Json));
        }
        return ParseAs(Kinds.IPAddressPool) ?? ParseAs(Kinds.L2Advertisement) ?? ParseAs(Kinds.BgpAdvertisement)
            ?? ParseAs(Kinds.BgpPeer) ?? ParseAs(Kinds.Community) ?? ParseAs(Kinds.BfdProfile);
    }

    private async Task<AdmissionResult> ValidateAsync(ProposedWrite write, CancellationToken cancellationToken)
    {
        var cached = informers.Configuration.ReadInput();
        var verdict = Validate(write, cached);
        var refreshed = await rejectionVerifier.ReloadAsync(cached, write, verdict.Errors, cancellationToken);
        return refreshed is null ? verdict : Validate(write, refreshed);
    }

    private AdmissionResult Validate(ProposedWrite write, ConfigurationInput current) => AdmissionValidator.Validate(
        write, options.Namespace, current,
        informers.Services.Store.Objects.Where(service => ServiceParser.IsManaged(service, options.LoadBalancerClass)));
}
