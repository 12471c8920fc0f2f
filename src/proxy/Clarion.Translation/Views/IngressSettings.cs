using System.Text.Json.Nodes;
using Clarion.Api.Gateways;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Results;

namespace Clarion.Translation.Views;

/// <summary>
/// Traces the effective policy of an Ingress's rule back to its annotations. The values come from the annotations and
/// never from the snapshot, which contains password hashes.
/// </summary>
internal static class IngressSettings
{
    private static readonly AnnotatedField[] Fields =
    [
        new AnnotatedField(
            "sourceRanges", policy => policy.SourceRanges, ["allowlist-", "whitelist-", "denylist-"], true),
        new AnnotatedField("basicAuth", policy => policy.BasicAuth, ["auth-type", "auth-secret", "auth-realm"], true),
        new AnnotatedField("externalAuth", policy => policy.ExternalAuth, ["auth-url", "auth-signin"], true),
        new AnnotatedField("satisfy", policy => policy.LoginGroup, ["satisfy"], true),
        new AnnotatedField("skipSourceRanges", FindSkip, ["satisfy", "allowlist-", "whitelist-"], true),
        new AnnotatedField("rateLimit", policy => policy.RateLimits, ["limit-rp", "limit-burst"], true),
        new AnnotatedField("connectionLimit", policy => policy.ConnectionLimit, ["limit-connections"], true),
        new AnnotatedField("limits.bodySize", policy => policy.MaxBodyBytes, ["proxy-body-size"], true),
        new AnnotatedField("headers", FindHeaders, ["x-forwarded-prefix"], true),
        new AnnotatedField("limits.bodyTimeout", policy => policy.BodyTimeout, []),
        new AnnotatedField("regexRewrite", policy => policy.RegexRewrite, ["rewrite-target"]),
        new AnnotatedField(
            "regexRedirect", policy => policy.RegexRedirect, ["permanent-", "temporal-", "app-root", "from-to-www-"]),
        new AnnotatedField("errorPages", policy => policy.ErrorPages, ["custom-http-errors", "default-backend"]),
        new AnnotatedField("upstream.connectTimeout", policy => policy.Upstream?.ConnectTimeout, ["proxy-connect-"]),
        new AnnotatedField("upstream.readTimeout", policy => policy.Upstream?.ReadTimeout, ["proxy-read-timeout"]),
        new AnnotatedField("upstream.sendTimeout", policy => policy.Upstream?.SendTimeout, ["proxy-send-timeout"]),
        new AnnotatedField("upstream.bufferRequestBody", policy => policy.Upstream?.BuffersBody, ["proxy-request-"]),
        new AnnotatedField("upstream.failoverAfter", policy => policy.Upstream?.FailoverAfter, ["proxy-next-upstream"]),
        new AnnotatedField(
            "upstream.failoverAttempts", policy => policy.Upstream?.FailoverAttempts, ["proxy-next-upstream-tries"]),
        new AnnotatedField("upstream.hashBy", policy => policy.Upstream?.HashBy, ["upstream-hash-by"]),
    ];

    /// <summary>Combines the settings from an Ingress itself with those from its TrafficPolicies.</summary>
    /// <param name="effective">The policies of one rule of the Ingress.</param>
    public static List<PolicySetting> Merge(
        Ingress ingress, EffectivePolicy effective, IReadOnlyList<PolicySetting> policySettings)
    {
        var settings = policySettings.Select(setting => ApplyOverrides(setting, effective)).ToList();
        var policyNames = settings.Select(setting => setting.Policy).ToHashSet();
        var ownPolicies = effective.Policies.Where(entry => !policyNames.Contains(entry.Name))
            .Select(entry => entry.Policy).ToList();
        foreach (var field in Fields.Where(field => ownPolicies.Exists(policy => field.GetValue(policy) is not null)))
        {
            var winner = effective.Policies.Last(entry => field.GetValue(entry.Policy) is not null).Name;
            var isOverridden = !field.IsCumulative && policyNames.Contains(winner);
            if (!field.IsCumulative && !isOverridden)
            {
                settings = settings.ConvertAll(
                    item => item.Field == field.Name ? item with { IsOverridden = true } : item);
            }

            // The text of a snippet is not shown, because it can contain credentials.
            var defaultOrigin = field.Name is "headers" or "limits.bodyTimeout" ? "snippet" : "Ingress";
            settings.Add(Create(ingress, field.Name, field.AnnotationPrefixes, defaultOrigin) with
            {
                IsOverridden = isOverridden,
            });
        }

        if (ownPolicies.Find(policy => policy.SignIn is not null)?.SignIn is { } signIn)
        {
            var allow = string.Join(", ", signIn.Allow);
            settings.Add(new PolicySetting("signIn", $"annotation {Annotations.SignIn}", allow, IsOverridden: false));
        }

        // Basic authentication keeps the password from the backend.
        const string Header = "Authorization";
        if (ownPolicies.Exists(policy => policy is { BasicAuth: not null, RequestHeaders.Remove: [.., Header] }))
        {
            var removal = JsonNode.Parse("""{"request": {"remove": ["Authorization"]}}""");
            settings.Add(new PolicySetting("headers", "annotation auth-type", removal, IsOverridden: false));
        }

        var redirectOrigin = ingress.Spec.Tls.Count > 0 ? "spec.tls" : "host or class";
        if (effective.Find(policy => policy.RedirectsToHttps) == true)
            settings.Add(Create(ingress, "httpsRedirect", ["ssl-redirect", "force-ssl-redirect"], redirectOrigin));
        if (effective.DeniesAll && !settings.Exists(setting => setting.Field == EffectiveField.DenyAll))
            settings.Add(new PolicySetting(EffectiveField.DenyAll, "Ingress or its class", null, IsOverridden: false));
        return settings;
    }

    private static LoginSkip? FindSkip(ProxyPolicy policy) =>
        policy.GetLogins().Select(login => login.Skip).FirstOrDefault(skip => skip is not null);

    private static HttpHeaderFilter? FindHeaders(ProxyPolicy policy) =>
        policy.RequestHeaders?.Set is null ? policy.ResponseHeaders ?? policy.SuccessHeaders : policy.RequestHeaders;

    /// <summary>Marks a default of the class that the rule overrides.</summary>
    private static PolicySetting ApplyOverrides(PolicySetting setting, EffectivePolicy effective)
    {
        var policy = effective.Policies.FirstOrDefault(entry => entry.Name == setting.Policy).Policy;
        return (setting.Field, policy) switch
        {
            (_, { DeniesAll: true }) => setting,
            ("sourceRanges", { SourceRanges: null }) or ("limits.bodySize", { MaxBodyBytes: null })
                or ("externalAuth", { ExternalAuth: null }) or ("signIn", { SignIn: null }) =>
                setting with { IsOverridden = true },
            ("sourceRanges", { SourceRanges.Allow: null }) =>
                setting with { Value = new JsonObject { ["deny"] = setting.Value?["deny"]?.DeepClone() } },
            _ => setting,
        };
    }

    /// <param name="defaultOrigin">The origin if the Ingress has none of the annotations.</param>
    private static PolicySetting Create(Ingress ingress, string field, string[] prefixes, string defaultOrigin)
    {
        var values = new JsonObject();
        foreach (var (name, value) in (ingress.Metadata.Annotations?.AsEnumerable() ?? []).OrderBy(
            entry => entry.Key, StringComparer.Ordinal))
        {
            if (!prefixes.Any(prefix => name.StartsWith(NginxAnnotations.Prefix + prefix, StringComparison.Ordinal)))
                continue;
            var shortName = name[NginxAnnotations.Prefix.Length..];
            values[shortName] = AnnotationRedactor.Redact(shortName, value);
        }

        if (values.Count == 0)
            return new PolicySetting(field, defaultOrigin, null, IsOverridden: false);
        var origin = $"annotation {string.Join(", ", values.Select(entry => entry.Key))}";
        return new PolicySetting(field, origin, values.Count == 1 ? values[0] : values, IsOverridden: false);
    }

    /// <param name="AnnotationPrefixes">The starts of the names of the annotations that set the field.</param>
    private sealed record AnnotatedField(
        string Name, Func<ProxyPolicy, object?> GetValue, string[] AnnotationPrefixes, bool IsCumulative = false);
}
