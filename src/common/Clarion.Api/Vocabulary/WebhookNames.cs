namespace Clarion.Api.Vocabulary;

/// <summary>
/// The names of the admission webhook's objects. The objects in the manifest use MetalLB's names, so that they replace
/// MetalLB's objects during a migration.
/// </summary>
public static class WebhookNames
{
    public const string Configuration = "metallb-webhook-configuration";

    public const string Service = "metallb-webhook-service";

    /// <summary>The Secret that the controller creates for the webhook certificate.</summary>
    public const string Secret = "clarion-webhook";
}
