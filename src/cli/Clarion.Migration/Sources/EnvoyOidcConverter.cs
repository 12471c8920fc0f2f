using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Migration.Sources.Ingresses;
using Clarion.Model.Legacy.Migration;
using Clarion.Routing.Snapshots;
using Clarion.Schemas;
using Clarion.Translation.Inputs;

namespace Clarion.Migration.Sources;

/// <summary>Converts the field <c>oidc</c> of Envoy Gateway's SecurityPolicy to a sign-in.</summary>
internal sealed class EnvoyOidcConverter(InputObject item)
{
    /// <summary>The fields that are converted, or that have no meaning without tokens in the cookies.</summary>
    private static readonly string[] HandledFields =
    [
        "provider.issuer", "clientID", "clientIDRef", "clientSecret", "scopes", "redirectURL", "refreshToken",
        "defaultTokenTTL", "defaultRefreshTokenTTL", "csrfTokenTTL", "disableTokenEncryption",
    ];

    private readonly JsonObject oidc = item.Spec.GetObject("oidc") ?? [];

    private readonly List<JsonObject> targets =
    [
        .. item.Spec.GetArray("targetRefs").EnumerateObjects().Append(item.Spec.GetObject("targetRef"))
            .OfType<JsonObject>(),
    ];

    /// <summary>The TrafficPolicy that replaces the SecurityPolicy.</summary>
    public ObjectKey Key => new(item.Namespace, $"{item.Name}-sign-in");

    /// <summary>Whether the policy admits every user of an HTTPS provider to targets that it names.</summary>
    public bool IsConvertible => FindObstacle() is null && targets.Count > 0 && Secret.GetString("name") is not null
        && Issuer?.StartsWith("https://", StringComparison.Ordinal) == true;

    private string? Issuer => oidc.GetObject("provider").GetString("issuer");

    private JsonObject? Secret => oidc.GetObject("clientSecret");

    /// <summary>Returns the field because of which a complete <c>oidc</c> would change its meaning, or null.</summary>
    public string? FindObstacle()
    {
        if (targets.Exists(target => (target.GetString("namespace") ?? item.Namespace) != item.Namespace))
            return "targetRefs";
        return item.Spec.Where(entry => entry.Value is not null).Select(entry => entry.Key).FirstOrDefault(name =>
            name is not ("oidc" or "targetRef" or "targetRefs")
            && ForeignPolicyKind.EnvoySecurity.IsAccessControl(name));
    }

    /// <summary>Adds the TrafficPolicy and the differences to the report of a convertible policy.</summary>
    public void Convert(MigrationContext context, ObjectReport report)
    {
        // The existing policy can have a stricter allow list, which the output must not replace.
        var existing = context.Find(ClassPolicy.Resource)
            .FirstOrDefault(policy => policy.Namespace == Key.Namespace && policy.Name == Key.Name);
        if (existing is null)
        {
            report.Output.Add(new MigratedObject(CreatePolicy(), []));
            ReportSteps(report);
        }
        else if (existing.Spec["signIn"] is null)
        {
            report.Lose("spec.oidc", $"{existing.Title} exists without signIn, and is not overwritten.",
                "Rename that policy, or add identityProvider and signIn to it.", LossImpact.AccessControl);
        }
        else
        {
            report.IsAlreadyConverted = true;
            report.Notes.Add($"{existing.Title} already exists, so it is not in the output.");
        }

        var oldParents = GetParents(targets).ToList();
        var newParents = GetParents((existing?.Spec).GetArray("targetRefs").EnumerateObjects()).Except(oldParents);
        if (oldParents.Count > 0 && !newParents.Any())
        {
            report.Lose("spec.targetRefs", $"TrafficPolicy {Key.Name} does not protect a copy of the Gateway.",
                "Add the copy to its targetRefs before you attach routes.", LossImpact.AccessControl);
        }

        ReportOtherFields(report);
    }

    private static IEnumerable<string?> GetParents(IEnumerable<JsonObject> references) => references
        .Where(target => target.GetString("kind") is "Gateway" or "ListenerSet")
        .Select(target => target.GetString("name"));

    private void ReportOtherFields(ObjectReport report)
    {
        var providerFields = (oidc.GetObject("provider") ?? []).Select(entry => ($"provider.{entry.Key}", entry.Value));
        var fields = oidc.Where(entry => entry.Key != "provider").Select(entry => (entry.Key, entry.Value));
        foreach (var (name, value) in providerFields.Concat(fields))
        {
            if (HandledFields.Contains(name) || value is null || value.ToString() == "false")
                continue;
            var (detail, fix, impact) = Describe(name);
            report.Lose($"spec.oidc.{name}", detail, fix, impact);
        }
    }

    private static (string Detail, string Fix, LossImpact Impact) Describe(string name) => name switch
    {
        "forwardAccessToken" or "forwardIDToken" or "cookieNames" or "resources" => (
            "The backend receives the user in X-Auth-Request-* headers, and no token.",
            "If it needs a token, use externalAuth with oauth2-proxy instead of signIn.", LossImpact.StopsWorking),
        "passThroughAuthHeader" => (
            "A bearer token does not replace the sign-in.", "Serve API clients with another rule that has jwt.",
            LossImpact.StopsWorking),
        "logoutPath" => (
            $"Users sign out at {SignInPaths.SignOut}.", "Change the application's link.", LossImpact.Setting),
        "cookieDomain" or "cookieConfig" => (
            "Each host has a separate session cookie with SameSite=Lax.",
            "If a page calls another host, set sessionDomain.", LossImpact.Setting),
        "denyRedirect" => (
            "Only browser navigations are redirected, and all other requests get 401.", "No action is needed.",
            LossImpact.Tuning),
        "provider.endSessionEndpoint" => (
            "The sign-out page links to the endpoint of the discovery document.", "Check that the document has one.",
            LossImpact.Setting),
        "provider.backendRefs" or "provider.backendSettings" or "provider.tokenEndpoint" => (
            "The proxies use the endpoints in the issuer's discovery document.",
            "Check that they can reach those. For a private CA, set identityProvider.caCertificateRef.",
            LossImpact.Setting),
        // The query of an authorization endpoint can select a tenant or a domain.
        _ => (
            $"Clarion has no equivalent of \"{name}\".",
            "If it restricts who can sign in, replace anyUser in signIn.allow.", LossImpact.NotChecked),
    };

    private JsonObject CreatePolicy()
    {
        var metadata = new JsonObject { ["name"] = Key.Name };
        metadata.SetCopy("namespace", Key.Namespace);
        return new JsonObject
        {
            ["apiVersion"] = Kinds.TrafficPolicy.ApiVersion,
            ["kind"] = Kinds.TrafficPolicy.Kind,
            ["metadata"] = metadata,
            ["spec"] = new JsonObject
            {
                ["targetRefs"] = new JsonArray(
                    [.. targets.Select(target => target.CopyFields("group", "kind", "name", "sectionName"))]),
                ["identityProvider"] = new JsonObject
                {
                    ["issuer"] = Issuer,
                    ["clientRef"] = Secret!.CopyFields("name", "namespace"),
                    // Envoy requests only openid by default.
                    ["scopes"] = MigrationContext.ToArray(oidc.GetArray("scopes").EnumerateStrings()),
                },
                ["signIn"] = new JsonObject { ["allow"] = new JsonArray(new JsonObject { ["anyUser"] = true }) },
            },
        };
    }

    /// <summary>Reports what the user must do before the new policy works.</summary>
    private void ReportSteps(ObjectReport report)
    {
        var secret = GetKey(Secret);
        if (GetKey(oidc.GetObject("clientIDRef")) != secret)
        {
            report.Lose("spec.oidc.clientID", $"Clarion reads the client ID from Secret {secret.Name}.",
                "Add it with the key client-id.", LossImpact.StopsWorking);
        }

        if (secret.Namespace != item.Namespace)
        {
            report.Lose("spec.oidc.clientSecret", $"Secret {secret} is in another namespace than the new policy.",
                "Add the kind TrafficPolicy of group clarion-lb.dev to its ReferenceGrant.", LossImpact.StopsWorking);
        }

        report.Notes.Add($"Register https://HOST{SignInPaths.Callback} as a redirect URI for each site. As with Envoy "
            + "Gateway, every user of the provider has access. A session lasts 8h and is not refreshed, so set "
            + "identityProvider.sessionDuration if a removed user must lose access sooner.");

        ObjectKey GetKey(JsonObject? reference) =>
            new(reference.GetString("namespace") ?? item.Namespace, reference.GetString("name") ?? "");
    }
}
