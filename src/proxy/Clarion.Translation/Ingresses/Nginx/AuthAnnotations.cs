using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the <c>auth-*</c> annotations.</summary>
internal static class AuthAnnotations
{
    private const string UrlFix = "Use a URL such as http://oauth2-proxy.auth.svc.cluster.local:4180/oauth2/auth.";

    /// <summary>
    /// The proxy expands this value of the return parameter. It cannot be replaced with the absolute URL, which
    /// oauth2-proxy accepts only for the domains in its allowlist.
    /// </summary>
    private const string RelativeReturnUrl = "$escaped_request_uri";

    /// <summary>The variables in a sign-in URL whose values cannot change its host or add a parameter.</summary>
    private static readonly string[] SignInVariables = ["scheme", "host", "http_host", "request_method"];

    private static readonly string[] Methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS", "TRACE"];

    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings)
    {
        var withAuth = settings with
        {
            BasicAuth = ReadBasicAuth(reader),
            ExternalAuth = ReadExternalAuth(reader),
            ClientValidation = ReadClientValidation(reader),
        };
        if (!settings.IsPassthrough)
            return withAuth;

        const string Reason = "the proxy does not decrypt connections with ssl-passthrough";
        const string Fix = "Remove ssl-passthrough, or authenticate clients in the backend.";
        if (withAuth.BasicAuth is not null)
            reader.ReportUnsupported("auth-type", Reason, Fix);
        if (withAuth.ExternalAuth is not null)
            reader.ReportUnsupported("auth-url", Reason, Fix);
        if (withAuth.ClientValidation is not null)
            reader.ReportUnsupported("auth-tls-secret", Reason, Fix);
        foreach (var name in (string[])["limit-rps", "limit-rpm"])
        {
            if (settings.Policy.RateLimits is not null && reader.Has(name))
                reader.ReportUnsupported(name, Reason, "Remove ssl-passthrough, or use limit-connections.");
        }

        // Cleartext requests can still be authenticated.
        return withAuth with { ClientValidation = null };
    }

    /// <summary>Reads a verification depth. ingress-nginx replaces 0 with the default of 1.</summary>
    public static int ReadDepth(AnnotationReader reader, string name) => Math.Max(reader.ReadInteger(name) ?? 1, 1);

    private static NginxBasicAuth? ReadBasicAuth(AnnotationReader reader)
    {
        if (!reader.Has("auth-type"))
            return null;
        var type = reader.ReadChoice("auth-type", "basic", "digest");
        var secret = reader.ReadSecret("auth-secret");
        var isUserMap = reader.ReadChoice("auth-secret-type", "auth-file", "auth-map") == "auth-map";
        var realm = reader.ReadText(
            "auth-realm",
            value => value.All(character => character is >= ' ' and <= '~' and not ('"' or '\\')),
            "Use printable ASCII characters without quotes and backslashes.");
        if (type == "digest")
            reader.ReportUnsupported("auth-type", "Clarion has no Digest authentication", "Use basic over HTTPS.");
        if (type != "basic")
            return null;
        if (!reader.Has("auth-secret"))
            reader.ReportInvalid("auth-secret", "Name the Secret with the users, which auth-type requires.");
        return secret is { } key ? new NginxBasicAuth(key, isUserMap, realm ?? "") : null;
    }

    private static NginxExternalAuth? ReadExternalAuth(AnnotationReader reader)
    {
        if (!reader.Has("auth-url"))
            return null;
        var url = ReadAuthUrl(reader);
        var method = reader.HasValue("auth-method") ? reader.ReadChoice("auth-method", Methods) : null;
        var signInParameter = ReadSignInParameter(reader);
        var signInUrl = ReadSignInUrl(reader, signInParameter ?? "rd");
        var headers = reader.ReadList(
            "auth-response-headers", HttpToken.IsUnreserved, "Use a comma-separated list of header names.");
        return url is null ? null : new NginxExternalAuth(url, signInUrl, headers ?? [], method, signInParameter);
    }

    private static string? ReadSignInParameter(AnnotationReader reader)
    {
        const string Name = "auth-signin-redirect-param";
        return reader.Has("auth-signin") && reader.HasValue(Name)
            ? reader.ReadText(Name, HttpToken.IsUnreserved, "Use the name of a query parameter, such as next.")
            : null;
    }

    private static NginxAuthUrl? ReadAuthUrl(AnnotationReader reader)
    {
        if (ReadUrl(reader, "auth-url") is not { } url)
            return null;
        if (AuthUrlVariables.FindUnsupportedUse(url) is { } reason)
        {
            reader.ReportUnsupported("auth-url", reason, UrlFix);
            return null;
        }

        var usesTls = url.Scheme == "https";
        var port = url.Port ?? (usesTls ? 443 : 80);
        var target = url.Target.StartsWith('/') ? url.Target : $"/{url.Target}";
        return new NginxAuthUrl(usesTls, url.FixedHost, port, target, url.Service);
    }

    /// <summary>
    /// Converts <c>auth-signin</c>. The proxy adds the return parameter if the result does not have it.
    /// </summary>
    private static string? ReadSignInUrl(AnnotationReader reader, string returnParameter)
    {
        const string Name = "auth-signin";
        var fix = $"Use a URL such as https://$host/oauth2/start. Clarion adds the query parameter {returnParameter}.";
        var text = reader.ReadText(
            Name, value => AnnotationSyntax.IsPath(value) || AnnotationSyntax.ParseUrl(value) is not null, fix);
        if (text is null)
            return null;
        if (AnnotationSyntax.ParseUrl(text) is { HasRequestHost: true, Port: null } url)
            text = $"/{url.Rest.TrimStart('/')}";
        var parts = text.Split('?', 2);
        var relativeReturn = $"{returnParameter}={RelativeReturnUrl}";
        var parameters = parts.Skip(1)
            .SelectMany(query => query.Split('&', StringSplitOptions.RemoveEmptyEntries))
            .Select(parameter => parameter == $"{returnParameter}=$request_uri" ? relativeReturn : parameter)
            .ToLookup(parameter => !AuthUrlVariables.UsesOnly(parameter, [.. SignInVariables, "escaped_request_uri"]));
        var fixedHost = AnnotationSyntax.ParseUrl(parts[0])?.Host ?? "";
        if (AnnotationSyntax.HasVariable(fixedHost) || !AuthUrlVariables.UsesOnly(parts[0], SignInVariables))
        {
            reader.ReportUnsupported(Name, "its host or its path has an unsupported nginx variable", fix);
            return null;
        }

        if (parameters[true].Any(parameter => !parameter.StartsWith($"{returnParameter}=", StringComparison.Ordinal)))
            reader.ReportUnsupported(Name, "query parameters with unsupported nginx variables are left out", fix);
        return parameters.Contains(false) ? $"{parts[0]}?{string.Join('&', parameters[false])}" : parts[0];
    }

    private static NginxClientValidation? ReadClientValidation(AnnotationReader reader)
    {
        if (!reader.Has("auth-tls-secret"))
            return null;
        var secret = reader.ReadSecret("auth-tls-secret");
        var mode = reader.ReadChoice("auth-tls-verify-client", "on", "off", "optional", "optional_no_ca");
        if (secret is null || mode == "off")
            return null;
        var passesCertificate = reader.ReadBoolean("auth-tls-pass-certificate-to-upstream") == true;
        var errorPage = reader.ReadText(
            "auth-tls-error-page",
            value => AnnotationSyntax.ParseUrl(value) is not null && !AnnotationSyntax.HasVariable(value),
            "Use an absolute URL without nginx variables.");
        return new NginxClientValidation(secret.Value, mode == "optional_no_ca", new ClientCertificateOptions
        {
            AllowsMissingCertificate = mode == "optional",
            MaxIntermediates = ReadDepth(reader, "auth-tls-verify-depth"),
            SubjectPattern = reader.ReadPattern("auth-tls-match-cn", "CN="),
            ErrorPageUrl = errorPage,
            Headers = passesCertificate ? SslClientHeaders.NamesAndCertificate : SslClientHeaders.Names,
        });
    }

    private static UrlParts? ReadUrl(AnnotationReader reader, string name) =>
        reader.ReadText(name, value => AnnotationSyntax.ParseUrl(value) is not null, UrlFix) is { } text
            ? AnnotationSyntax.ParseUrl(text)
            : null;
}
