using System.Text.Json;
using System.Text.Json.Serialization;
using Clarion.Api.Meta;

namespace Clarion.Api.Admission;

/// <summary>
/// admission.k8s.io/v1 AdmissionReview: the request that the API server sends to an admission webhook, and the
/// webhook's response.
/// </summary>
public sealed record AdmissionReview(AdmissionRequest? Request = null, AdmissionResponse? Response = null)
{
    public string ApiVersion { get; } = "admission.k8s.io/v1";

    public string Kind { get; } = "AdmissionReview";
}

/// <summary>The admission request: the object that is being created, updated or deleted.</summary>
/// <param name="NewObject">The object as submitted, or null for a delete.</param>
/// <param name="OldObject">The stored object, or null for a create.</param>
public sealed record AdmissionRequest(
    string? Uid = null,
    GroupVersionKind? Kind = null,
    [property: JsonPropertyName("object")] JsonElement? NewObject = null,
    JsonElement? OldObject = null);

/// <summary>The kind of the object under review. Only the <c>kind</c> field is read.</summary>
public sealed record GroupVersionKind(string? Kind = null);

/// <summary>The webhook's decision on an admission request.</summary>
/// <param name="Uid">The UID of the request.</param>
/// <param name="Status">The reason for the rejection, if the request is not allowed.</param>
/// <param name="Warnings">Warnings that kubectl prints whether or not the request is allowed.</param>
public sealed record AdmissionResponse(
    string? Uid, bool Allowed, Status? Status = null, IReadOnlyList<string>? Warnings = null);
