using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Model.Validation;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;
using Clarion.Translation.Results;
using Clarion.Translation.Views;

namespace Clarion.Commands.Validate;

/// <summary>Checks the parts of a sign-in that depend on other objects, which need not be in the files.</summary>
internal sealed class SignInValidator(
    GatewayManifests manifests, GatewayObjects objects, TranslationResult result, NotCheckedList notChecked)
{
    private const string RedirectField = "spec.identityProvider.redirectURL";

    private static readonly string[] ClientKeys = ["client-id", "client-secret"];

    /// <summary>The Gateways and IngressClasses on which each route or Ingress fails closed.</summary>
    private ILookup<ObjectId, ObjectId> OwnersByRoute => field ??=
        ServedViewBuilder.Build(objects, result, ServedQuery.None).Rules
            .Where(rule => rule.Action == RuleAction.FailClosed)
            .ToLookup(rule => rule.Route, rule => rule.Owner);

    /// <summary>Checks the client Secret and the host of the <c>redirectURL</c> of each provider.</summary>
    /// <param name="all">All manifests, including the Secrets.</param>
    public IEnumerable<ManifestDiagnostic> ValidateProviders(IReadOnlyList<ManifestObject> all)
    {
        foreach (var policy in objects.TrafficPolicies)
        {
            var key = policy.Metadata.Key;
            if (policy.Spec.IdentityProvider is not { } provider
                || manifests.Find(Kinds.TrafficPolicy.Kind, key) is not { } manifest)
                continue;
            foreach (var finding in ValidateClient(manifest, provider, all))
                yield return finding;
            var isValid = result.GetDiagnostics(manifest.Kind, key).All(problem => problem.Field != RedirectField);
            if (isValid && Uri.IsWellFormedUriString(provider.RedirectUrl, UriKind.Absolute)
                && ValidateRedirectHost(manifest, key, provider.RedirectUrl) is { } problem)
                yield return problem;
        }
    }

    /// <summary>Omits the error for a sign-in without a provider if the cluster can have one.</summary>
    /// <returns>The diagnostic to report, or null if the provider is listed as not checked.</returns>
    public Diagnostic? Judge(ManifestObject manifest, Diagnostic diagnostic)
    {
        if (manifest.Kind == Kinds.TrafficPolicy.Kind
            || diagnostic is not { Code: nameof(RoutingReason.PolicyNotEnforceable), Related.IsEmpty: true })
            return diagnostic;
        var owners = OwnersByRoute[diagnostic.Subject].Distinct().ToList();
        if (owners.TrueForAll(HasKnownDefaults))
            return diagnostic;
        notChecked.Add("Identity provider", $"for {manifest.Title}");
        return null;
    }

    /// <summary>Only the keys are checked, because the values are usually encrypted or placeholders.</summary>
    private static IEnumerable<ManifestDiagnostic> ValidateClient(
        ManifestObject policy, IdentityProviderPolicy provider, IReadOnlyList<ManifestObject> all) =>
        from secret in all
        where secret is { Kind: "Secret", Group: "" } && secret.Name == provider.ClientRef?.Name
        where secret.Namespace == (provider.ClientRef!.Namespace ?? policy.Namespace)
        let data = secret.Json.GetObject("data")
        let stringData = secret.Json.GetObject("stringData")
        from key in ClientKeys
        where data?.ContainsKey(key) != true && stringData?.ContainsKey(key) != true
        select policy.CreateError(
            "spec.identityProvider.clientRef", ValidationReason.Required, $"{secret.Title} has no key \"{key}\"",
            "Add the key or correct clientRef.");

    private ManifestDiagnostic? ValidateRedirectHost(ManifestObject manifest, ObjectKey key, string url)
    {
        var provider = IdentityProviderRule.Unusable with { RedirectUrl = url };

        // The stand-in Gateway serves every host, so with all ports only an application is a problem.
        if (FindProblem(result.Snapshot.Ports) is { } application)
            return manifest.CreateError(RedirectField, ValidationReason.OutOfRange, application, fix: "");
        var ownPorts = result.Snapshot.Ports.Where(port => IsInFiles(ServedRule.GetOwner(port.Gateway))).ToList();
        if (ownPorts.Count == 0)
        {
            notChecked.Add("Listener and certificate", $"for {new Uri(url).Host}");
            return null;
        }

        // Another Gateway in the cluster can serve the host.
        return FindProblem(ownPorts.Where(port => port.Protocol == PortProtocol.Tls)) is { } unserved
            ? manifest.CreateWarning(RedirectField, ValidationReason.UnknownReference, unserved, fix: "")
            : null;

        string? FindProblem(IEnumerable<GatewayPort> ports) =>
            RedirectHosts.FindProblem(provider, $"{key}", ports.Select(port => new RouteTable(port)));
    }

    /// <summary>Returns whether the files have the class of a Gateway or an Ingress, and its default policy.</summary>
    private bool HasKnownDefaults(ObjectId owner)
    {
        var manifest = Find(owner);
        var spec = manifest?.Json.GetObject("spec");
        if (owner.Kind == Kinds.Gateway.Kind)
            return HasKnownDefaults(new ObjectId(Kinds.GatewayClass.Kind, spec.GetString("gatewayClassName") ?? ""));
        var reference = spec.GetObject("parameters") ?? spec.GetObject("parametersRef");
        return manifest is not null && (reference is null || IsInFiles(new ObjectId(
            Kinds.TrafficPolicy.Kind, reference.GetString("namespace") ?? "", reference.GetString("name") ?? "")));
    }

    private bool IsInFiles(ObjectId id) => Find(id) is not null;

    private ManifestObject? Find(ObjectId id) => manifests.Find(id.Kind, new ObjectKey(id.Namespace, id.Name));
}
