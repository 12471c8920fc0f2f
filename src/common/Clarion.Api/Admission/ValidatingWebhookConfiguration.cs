using Clarion.Api.Meta;

namespace Clarion.Api.Admission;

/// <summary>
/// admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration: the webhooks that the API server calls, and the CAs
/// that it trusts for them.
/// </summary>
public sealed record ValidatingWebhookConfiguration : ApiObject
{
    public IReadOnlyList<ValidatingWebhook>? Webhooks { get; init; }
}

/// <summary>ValidatingWebhookConfiguration <c>webhooks[]</c>.</summary>
public sealed record ValidatingWebhook(string? Name = null, WebhookClientConfig? ClientConfig = null);

/// <summary>ValidatingWebhookConfiguration <c>webhooks[].clientConfig</c>.</summary>
/// <param name="CaBundle">The CA certificates, as base64-encoded PEM.</param>
public sealed record WebhookClientConfig(WebhookService? Service = null, string? CaBundle = null);

/// <summary>ValidatingWebhookConfiguration <c>webhooks[].clientConfig.service</c>.</summary>
public sealed record WebhookService(string? Namespace = null, string? Name = null);
