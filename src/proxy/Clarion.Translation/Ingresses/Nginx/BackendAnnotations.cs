using System.Globalization;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Reads the annotations for connections to backends, endpoint selection and error pages.</summary>
internal static class BackendAnnotations
{
    /// <summary>The limit on the variables of a hash key, which the proxy evaluates for each request.</summary>
    private const int MaxHashInputs = 8;

    /// <summary>The longest timeout that .NET's timers all support. A longer timeout is shortened to it.</summary>
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(24);

    private static readonly string[] RedirectVariables =
        ["scheme", "host", "http_host", "best_http_host", "server_port"];

    public static NginxSettings Read(AnnotationReader reader, NginxSettings settings)
    {
        var upstream = new UpstreamRule
        {
            ConnectTimeout = ReadTimeout(reader, "proxy-connect-timeout"),
            ReadTimeout = ReadTimeout(reader, "proxy-read-timeout"),
            SendTimeout = ReadTimeout(reader, "proxy-send-timeout"),
            HashBy = ReadHashInputs(reader),
            BuffersBody = reader.ReadChoice("proxy-request-buffering", "on", "off") is { } mode ? mode == "on" : null,
            FailoverAfter = ReadFailoverCondition(reader),
            FailoverAttempts = reader.ReadInteger("proxy-next-upstream-tries") is { } tries
                ? NextUpstreamSyntax.ToAttempts(tries)
                : null,
        };
        var errorCodes = reader.ReadList(
            "custom-http-errors",
            code => code is ['4' or '5', _, _] && code.All(char.IsAsciiDigit),
            "Use a comma-separated list of status codes from 400 to 599.");
        var defaultBackend = reader.ReadText(
            "default-backend", DnsName.IsSubdomain, "Use the name of a Service in the Ingress's namespace.");
        return settings with
        {
            Backend = ReadBackend(reader),
            Affinity = ReadAffinity(reader),
            ErrorCodes = [.. (errorCodes ?? []).Select(code => int.Parse(code, CultureInfo.InvariantCulture))],
            DefaultBackend = defaultBackend is null ? null : new ObjectKey(reader.Namespace, defaultBackend),
            Policy = settings.Policy with
            {
                Upstream = upstream == new UpstreamRule() ? null : upstream,
                LocationRewrite = ReadLocationRewrite(reader),
            },
        };
    }

    private static TimeSpan? ReadTimeout(AnnotationReader reader, string name) =>
        reader.ReadInteger(name, min: 1) is { } seconds
            ? TimeSpan.FromSeconds(Math.Min(seconds, MaxTimeout.TotalSeconds))
            : null;

    private static FailoverCondition? ReadFailoverCondition(AnnotationReader reader)
    {
        const string Name = "proxy-next-upstream";
        if (reader.ReadText(Name, _ => true, NextUpstreamSyntax.Fix) is not { } text)
            return null;
        if (!NextUpstreamSyntax.IsValid(text))
            reader.ReportInvalid(Name, NextUpstreamSyntax.Fix);
        else if (NextUpstreamSyntax.FindUnsupported(text) is { } word)
            reader.ReportUnsupported(Name, $"Clarion does not apply {word}", NextUpstreamSyntax.UnsupportedFix);
        return NextUpstreamSyntax.ToCondition(text);
    }

    private static NginxBackend ReadBackend(AnnotationReader reader)
    {
        var protocol = reader.ReadChoice("backend-protocol", "HTTP", "HTTPS", "GRPC", "GRPCS", "AUTO_HTTP", "FCGI");
        if (protocol is "AUTO_HTTP" or "FCGI")
        {
            reader.ReportUnsupported(
                "backend-protocol", "Clarion uses one HTTP protocol per backend", "Use HTTP, HTTPS, GRPC or GRPCS.");
        }

        var usesTls = protocol is "HTTPS" or "GRPCS";
        return new NginxBackend(
            usesTls, protocol is "GRPC" or "GRPCS", ReadHost(reader), usesTls ? ReadTls(reader) : null);
    }

    private static string? ReadHost(AnnotationReader reader)
    {
        const string Name = "upstream-vhost";
        const string Fix = "Use a hostname with an optional port. It can contain $service_name, $namespace and "
            + "$service_port.";
        static string Expand(string value) => NginxBackend.ExpandHost(value, BackendId.ForService("a", "a", 1));

        var host = reader.ReadText(Name, value => AnnotationSyntax.ParseAuthority(Expand(value)) is not null, Fix);
        if (host is null || !AnnotationSyntax.HasVariable(Expand(host)))
            return host;
        if (host is not ("$host" or "$http_host" or "$best_http_host"))
            reader.ReportUnsupported(Name, "it contains another nginx variable", Fix);
        return null;
    }

    /// <summary>As in ingress-nginx, both annotations are needed, and <c>default</c> matches no real URL.</summary>
    private static TextReplacement? ReadLocationRewrite(AnnotationReader reader)
    {
        var from = ReadRedirectText(reader, "proxy-redirect-from");
        var to = from is null or "off" or "default" ? null : ReadRedirectText(reader, "proxy-redirect-to");
        return to is null or "off" ? null : new TextReplacement(from!, to);
    }

    private static string? ReadRedirectText(AnnotationReader reader, string name)
    {
        const string Fix = "Use the start of a URL. It can contain $scheme, $host and $http_host.";
        if (!reader.HasValue(name) || reader.ReadText(name, AnnotationSyntax.IsUrlText, Fix) is not { } text)
            return null;
        var hasKnownVariables =
            AuthUrlVariables.UsesOnly(text, RedirectVariables) && text.Count('$') <= RedirectVariables.Length;
        if (text[0] != '~' && hasKnownVariables)
            return text;
        reader.ReportUnsupported(name, "it is a regular expression or has other nginx variables", Fix);
        return null;
    }

    private static NginxBackendTls? ReadTls(AnnotationReader reader)
    {
        if (reader.ReadSecret("proxy-ssl-secret") is not { } secret)
            return null;
        var protocols = reader.ReadText(
            "proxy-ssl-protocols",
            value => value.Split(' ').All(protocol => protocol is "" or "TLSv1.2" or "TLSv1.3"),
            "Use TLSv1.2, TLSv1.3, or both separated by a space.");
        return new NginxBackendTls(
            secret,
            reader.ReadChoice("proxy-ssl-verify", "on", "off") == "on",
            reader.ReadText("proxy-ssl-name", AnnotationSyntax.IsHostname, "Use a hostname."),
            protocols?.Contains("TLSv1.2", StringComparison.Ordinal) == false ? "1.3" : "1.2",
            AuthAnnotations.ReadDepth(reader, "proxy-ssl-verify-depth"),
            ReadCipherSuites(reader));
    }

    /// <summary>A list applies completely or not at all, because a keyword can add or remove any suite.</summary>
    private static string? ReadCipherSuites(AnnotationReader reader)
    {
        const string Name = "proxy-ssl-ciphers";
        const string Fix = "List ECDHE suites with AES or ChaCha20, such as ECDHE-RSA-AES128-GCM-SHA256.";
        static string[] Split(string list) => list.Split([':', ',', ' '], StringSplitOptions.RemoveEmptyEntries);
        if (reader.ReadText(Name, value => Split(value).Length > 0, Fix) is not { } text || text == "DEFAULT")
            return null;
        var names = Split(text);
        if (Array.Find(names, name => OpenSslCiphers.FindSuite(name) is null) is not { } unknownName)
            return string.Join(':', names.Distinct().Select(OpenSslCiphers.FindSuite));
        reader.ReportUnsupported(Name, $"{UserText.Quote(unknownName)} is not a supported cipher suite", Fix);
        return null;
    }

    private static NginxAffinity? ReadAffinity(AnnotationReader reader)
    {
        if (reader.ReadChoice("affinity", "cookie") is null)
            return null;
        var expires = reader.ReadInteger("session-cookie-expires");
        var maxAge = reader.ReadInteger("session-cookie-max-age") ?? expires;
        var attributes = new CookieAttributes(
            reader.ReadChoice("session-cookie-samesite", "Strict", "Lax", "None"),
            reader.ReadBoolean("session-cookie-secure") == true,
            reader.ReadText(
                "session-cookie-domain", value => AnnotationSyntax.IsHostname(value.TrimStart('.')), "Use a domain."),
            maxAge is { } seconds ? TimeSpan.FromSeconds(seconds) : null);
        return new NginxAffinity(
            reader.ReadText("session-cookie-name", HttpToken.IsUnreserved, "Use a cookie name.") ?? "INGRESSCOOKIE",
            reader.ReadText(
                "session-cookie-path",
                value => AnnotationSyntax.IsPath(value) && !value.Contains(';', StringComparison.Ordinal),
                "Use a path such as /app."),
            attributes);
    }

    /// <summary>Reads the variables of the hash key. Fixed text does not affect which requests share a key.</summary>
    private static List<HashInput>? ReadHashInputs(AnnotationReader reader)
    {
        const string Name = "upstream-hash-by";
        var fix = string.Create(
            CultureInfo.InvariantCulture,
            $"Use 1 to {MaxHashInputs} of $remote_addr, $host, $uri, $request_uri, $http_*, $cookie_* and $arg_*.");
        if (reader.ReadText(Name, AnnotationSyntax.IsUrlText, fix) is not { } key)
            return null;
        var inputs = key.Split('$').Skip(1)
            .Select(rest => string.Concat(rest.TrimStart('{').TakeWhile(AnnotationSyntax.IsVariableCharacter)))
            .Select(ToHashInput)
            .ToList();
        if (inputs.Count is > 0 and <= MaxHashInputs && !inputs.Contains(null))
            return [.. inputs.OfType<HashInput>()];
        reader.ReportUnsupported(Name, "Clarion cannot hash by these variables", fix);
        return null;
    }

    private static HashInput? ToHashInput(string variable) => variable switch
    {
        "remote_addr" or "binary_remote_addr" => new HashInput(HashSource.ClientIP),
        "host" or "http_host" => new HashInput(HashSource.Host),
        "uri" or "document_uri" => new HashInput(HashSource.Path),
        "request_uri" => new HashInput(HashSource.PathAndQuery),
        _ => variable.Split('_', 2) switch
        {
            ["http", { Length: > 0 } name] => new HashInput(HashSource.Header, name.Replace('_', '-')),
            ["cookie", { Length: > 0 } name] => new HashInput(HashSource.Cookie, name),
            ["arg", { Length: > 0 } name] => new HashInput(HashSource.QueryParameter, name),
            _ => null,
        },
    };
}
