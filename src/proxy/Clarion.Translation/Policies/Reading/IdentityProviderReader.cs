using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the field <c>identityProvider</c> of a TrafficPolicy.</summary>
internal sealed class IdentityProviderReader(PolicyContext context, ObjectKey policy)
{
    public const string Field = "spec.identityProvider";

    /// <summary>The limit on the client's ID and on its secret, in characters.</summary>
    private const int MaxCredentialLength = 4_096;

    private static readonly TimeSpan DefaultSessionDuration = TimeSpan.FromHours(8);

    /// <summary>Returns the text that is equal for all spellings of a valid redirect URL, or null.</summary>
    public static string? FindRedirectKey(TrafficPolicy policy, Tenancy tenancy) =>
        ParseRedirectUrl(policy.Spec.IdentityProvider?.RedirectUrl) is { } url
        && tenancy.Allows(policy.Metadata.Key.Namespace, url.Host)
            ? url.Host + url.AbsolutePath
            : null;

    /// <param name="redirectOwner">The oldest policy with the same redirect URL, or null.</param>
    /// <returns>The provider, which must not be used if the context has an error afterward.</returns>
    public IdentityProviderRule Read(IdentityProviderPolicy provider, ObjectKey? redirectOwner)
    {
        var privateRanges = ReadIssuer(provider.Issuer ?? "");
        if (provider.RedirectUrl is { } redirectUrl)
            CheckRedirectUrl(redirectUrl, redirectOwner);
        var secret = context.GetKey(provider.ClientRef?.Namespace, provider.ClientRef?.Name ?? "");
        var clientId = ReadCredential(secret, "client-id");
        var clientSecret = context.ReferenceErrors.Count == 0 ? ReadCredential(secret, "client-secret") : "";
        var duration = context.ReadDuration(provider.SessionDuration, $"{Field}.sessionDuration", "1m", "720h");
        var issuer = provider.Issuer ?? "";
        return new IdentityProviderRule(
            issuer, clientId, clientSecret, ReadScope(provider.Scopes), duration ?? DefaultSessionDuration)
        {
            RedirectUrl = provider.RedirectUrl,
            CaCertificates = ServerUrlReader.ReadCaCertificates(context, provider.CaCertificateRef, Field),
            PrivateRanges = privateRanges,
            TrustsEmail = provider.TrustEmail == true,
            SessionDomain = provider.SessionDomain is { } domain ? ReadSessionDomain(domain) : null,
            Keys = context.Objects.GetSessionKeys(policy.ToString(), issuer, clientId, clientSecret),
        };
    }

    /// <summary>The path must be plain, so that the proxy's canonical form of it is the same text.</summary>
    private static Uri? ParseRedirectUrl(string? text) => text is not null && ValueReader.IsUrl(text, "https")
        && new Uri(text) is { Query: "", HostNameType: UriHostNameType.Dns } url && DnsName.IsSubdomain(url.Host)
        && url.AbsolutePath.Split('/').All(segment => segment.Length == 0 || HttpToken.IsUnreserved(segment))
        && !url.AbsolutePath.Contains("//", StringComparison.Ordinal)
            ? url
            : null;

    private IReadOnlyList<Prefix>? ReadIssuer(string issuer)
    {
        const string Name = $"{Field}.issuer";
        if (issuer.Contains('?', StringComparison.Ordinal)
            || issuer.Contains("/.well-known/", StringComparison.Ordinal))
            context.RejectUrl(Name, issuer, "Use the issuer's URL, without a query or /.well-known/.");
        return ServerUrlReader.Read(context, issuer, Name);
    }

    private void CheckRedirectUrl(string text, ObjectKey? owner)
    {
        const string Name = $"{Field}.redirectURL";
        if (ParseRedirectUrl(text) is not { } url)
        {
            context.RejectUrl(Name, text, "Use a URL such as https://login.example.com/callback, without a query.");
        }
        else if (!context.Objects.Tenancy.Allows(policy.Namespace, url.Host))
        {
            context.Reject(
                Name, $"has the host {url.Host}, which is not assigned to namespace {policy.Namespace}",
                "Use another host, or ask the cluster operator to add it to the Helm value multiTenancy.domains.");
        }
        else if (owner is { } other && other != policy)
        {
            context.Reject(Name, $"is already used by the older TrafficPolicy {other}", "Use another host or path.");
        }
    }

    private string ReadSessionDomain(string text)
    {
        const string Name = $"{Field}.sessionDomain";
        var domain = text.ToLowerInvariant();
        if (!DnsName.IsSubdomain(domain) || domain.Split('.') is not [_, .., var last] || last.All(char.IsAsciiDigit))
        {
            context.RejectValue(Name, text, "Use a domain such as example.com, without a leading dot or *.");
        }
        else if (!context.Objects.Tenancy.AllowsWholeDomain(policy.Namespace, domain))
        {
            context.Reject(
                Name, $"has the domain {domain}, of which not every name is assigned to namespace {policy.Namespace}",
                $"Use a narrower domain, or ask the cluster operator to assign *.{domain} and all of its names in the "
                    + "Helm value multiTenancy.domains.");
        }

        return domain;
    }

    /// <summary>Editors and <c>echo</c> add a line break or a byte order mark to the value.</summary>
    private string ReadCredential(ObjectKey secret, string key)
    {
        var value = context.ReadSecret(secret, $"{Field}.clientRef", key)?.TrimStart('\uFEFF').Trim();
        if (value is { Length: 0 or > MaxCredentialLength } || value?.Any(char.IsControl) == true)
        {
            context.RejectReference(
                $"Key \"{key}\" of Secret {secret} is not one line of 1 to {MaxCredentialLength} characters.",
                "Store the value as the identity provider shows it.");
        }

        return value ?? "";
    }

    private string ReadScope(IReadOnlyList<string>? scopes)
    {
        // RFC 6749, section 3.3.
        foreach (var scope in scopes ?? [])
        {
            if (scope is null or "" || !ValueReader.IsPrintableAscii(scope) || scope.AsSpan().ContainsAny(" ,\"\\"))
                context.RejectValue($"{Field}.scopes", scope ?? "", "Put each scope into a separate entry.");
        }

        return string.Join(' ', (scopes ?? ["email", "profile"]).Prepend("openid").Distinct());
    }
}
