using System.Globalization;
using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Policies.Reading;

/// <summary>Reads the fields of a TrafficPolicy that change requests and responses.</summary>
internal sealed class TransformReader(PolicyContext context)
{
    /// <summary>The maximum length of a body in characters. Every proxy keeps the body in memory.</summary>
    private const int MaxBodyLength = 256 * 1024;

    private const int DefaultHstsSeconds = 365 * 24 * 60 * 60;

    public CompressionRule Read(CompressionPolicy compression)
    {
        foreach (var type in (compression.ContentTypes ?? []).Where(type => !IsMediaRange(type)))
            context.RejectValue("spec.compression.contentTypes", type, "Use a media type such as text/html or text/*.");
        var rule = new CompressionRule(compression.ContentTypes);
        var minBytes = context.ReadSize(compression.MinSize, "spec.compression.minSize", 0, int.MaxValue);
        return rule with { MinBytes = (int?)minBytes ?? rule.MinBytes };
    }

    public RegexRewriteRule Read(RegexRewritePolicy rewrite)
    {
        const string Field = "spec.regexRewrite.replacement";
        var rule = new RegexRewriteRule(rewrite.Pattern, rewrite.Replacement);
        if (ParsedExpression.Get(rewrite).Error is { } error)
            context.Reject("spec.regexRewrite", "is invalid", error);
        context.CheckPathAndQuery(rewrite.Replacement, Field);
        return rule;
    }

    public RegexRedirectRule Read(RegexRedirectPolicy redirect)
    {
        const string Field = "spec.regexRedirect.location";
        if (!ValueReader.IsUrlOrPath(redirect.Location.Replace('$', 'x')))
            context.RejectUrl(Field, redirect.Location, "Use a percent-encoded path or HTTP URL.");
        var status = redirect.StatusCode ?? 302;
        if (status is not (301 or 302 or 303 or 307 or 308))
            context.RejectValue("spec.regexRedirect.statusCode", $"{status}", "Use 301, 302, 303, 307 or 308.");
        var rule = new RegexRedirectRule(redirect.Pattern, redirect.Location, status);
        if (ParsedExpression.Get(redirect).Error is { } error)
            context.Reject("spec.regexRedirect", "is invalid", error);
        return rule;
    }

    public DirectResponseRule Read(DirectResponsePolicy response)
    {
        const string Field = "spec.directResponse.body";
        var status = context.ReadNumber(response.StatusCode, "spec.directResponse.statusCode", 200, 599);
        if (response.Body is null)
            return new DirectResponseRule(status);
        if (status is 204 or 205 or 304)
            context.Reject(Field, $"is set, but a response with status {status} has no body", "Remove the body.");
        var body = context.ReadOptional(Field, () => ReadBody(response.Body, Field));
        // Clients would take an empty body with a successful status for the real content.
        return new DirectResponseRule(body is null && status < 300 ? 503 : status, body);
    }

    /// <returns>The usable pages, or null if none of the references can be resolved.</returns>
    public List<ErrorPageRule>? Read(IReadOnlyList<ErrorPagePolicy> pages)
    {
        var rules = pages.Select(ReadErrorPage).OfType<ErrorPageRule>().ToList();
        return rules.Count == 0 && pages.Count > 0 ? null : rules;
    }

    /// <returns>The changes, or null if there are none.</returns>
    public HttpHeaderFilter? ReadHeaders(HeaderChanges? changes, HstsPolicy? hsts, string field)
    {
        if (changes is null && hsts is null)
            return null;
        var set = changes?.Set?.Select(header => ReadHeader(header, $"{field}.set")).ToList();
        var add = changes?.Add?.Select(header => ReadHeader(header, $"{field}.add")).ToList();
        foreach (var name in changes?.Remove ?? [])
            context.CheckWritableHeader(name, $"{field}.remove");
        if (hsts is not null)
            set = [.. set ?? [], ReadHsts(hsts)];

        var names = (set ?? []).Select(header => header.Name).Concat(changes?.Remove ?? []);
        foreach (var sameName in names.GroupBy(name => name, StringComparer.OrdinalIgnoreCase))
        {
            if (sameName.Count() > 1)
                context.RejectValue(field, sameName.Key, "Set or remove each header only once.");
        }

        return new HttpHeaderFilter(set, add, changes?.Remove);
    }

    public string ReadPreservedHeader(string name)
    {
        var isForLoginServers = name.StartsWith("X-Original-", StringComparison.OrdinalIgnoreCase)
            || name.StartsWith("X-Forwarded-", StringComparison.OrdinalIgnoreCase)
            || name.Equals("Proxy-Authorization", StringComparison.OrdinalIgnoreCase);
        if (!isForLoginServers || !name.All(character => character == '-' || char.IsAsciiLetterOrDigit(character)))
        {
            context.RejectValue(
                "spec.headers.preserve", name,
                "Use Proxy-Authorization, or the full name of a header that starts with X-Original- or X-Forwarded-.");
        }

        return name;
    }

    private static bool IsMediaRange(string text) => text.Split('/') is [var type, var subtype]
        && HttpToken.IsValid(type) && HttpToken.IsValid(subtype)
        && !type.Contains('*') && (subtype == "*" || !subtype.Contains('*'));

    private HttpHeader ReadHeader(PolicyHeader header, string field)
    {
        context.CheckWritableHeader(header.Name, field);

        // The message omits the value, which may be a credential.
        if (!ValueReader.IsPrintableAscii(header.Value))
        {
            context.Reject(
                field, $"has an invalid character in the value of header {UserText.Quote(header.Name)}",
                "Use only printable ASCII characters.");
        }

        return new HttpHeader(header.Name, header.Value);
    }

    private HttpHeader ReadHsts(HstsPolicy hsts)
    {
        var seconds = context.ReadNumber(
            hsts.MaxAgeSeconds ?? DefaultHstsSeconds, "spec.headers.hsts.maxAgeSeconds", 0, int.MaxValue);
        var value = string.Create(CultureInfo.InvariantCulture, $"max-age={seconds}");
        if (hsts.IncludeSubdomains == true)
            value += "; includeSubDomains";
        if (hsts.Preload == true)
            value += "; preload";
        return new HttpHeader("Strict-Transport-Security", value);
    }

    private ErrorPageRule? ReadErrorPage(ErrorPagePolicy page, int index)
    {
        var field = $"spec.errorPages[{index}]";
        return context.ReadOptional(field, () => new ErrorPageRule(
            [.. (page.StatusCodes ?? []).Select(code => context.ReadNumber(code, $"{field}.statusCodes", 400, 599))],
            ReadBody(page.Body ?? new ResponseBodySource(), $"{field}.body")));
    }

    private ResponseContent ReadBody(ResponseBodySource body, string field)
    {
        object?[] sources = [body.Inline, body.ConfigMapRef, body.BackendRef];
        if (sources.Count(source => source is not null) != 1)
            context.Reject(field, "does not have exactly one source", "Set inline, configMapRef or backendRef.");
        if (body.BackendRef is { } service)
        {
            context.CheckPathAndQuery(body.Path, $"{field}.path");
            var backend = context.ResolveBackend(service.ToBackendReference(), $"{field}.backendRef");
            return new ResponseContent(Backend: backend?.Name, Path: body.Path ?? "/")
            {
                UsesHttp2 = backend?.UsesH2c == true,
            };
        }

        var text = body.ConfigMapRef is { } entry ? context.ReadConfigMap(entry, $"{field}.configMapRef") : body.Inline;
        var remedy = $"Use at most {MaxBodyLength}, or a backendRef.";
        if (body.Inline?.Length > MaxBodyLength)
            context.Reject(field, $"has {body.Inline.Length} characters", remedy);
        var content = new ResponseContent(text ?? "");
        if (body.ContentType is not { } type)
            return content;
        if (!ValueReader.IsPrintableAscii(type) || !IsMediaRange(type.Split(';')[0].Trim()))
            context.RejectValue($"{field}.contentType", type, "Use a media type such as text/html; charset=utf-8.");
        return content with { ContentType = type };
    }
}
