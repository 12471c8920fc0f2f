using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Converts the settings of one ingress-nginx controller to the default TrafficPolicy of a class.</summary>
internal sealed class NginxConfigConverter(
    MigrationContext context, IngressSimulation simulation, NginxInstallation installation, ObjectReport report,
    bool writesDefaults)
{
    /// <summary>The number of Ingresses that a message names.</summary>
    private const int MaxExamples = 5;

    private const int MaxBodyTimeoutSeconds = 720 * 3600;

    private readonly NginxConfigReader reader = new(installation, report, writesDefaults);
    private readonly JsonObject spec = [];

    /// <summary>The settings that <see cref="Convert"/> did not convert. They are not in the report yet.</summary>
    public IReadOnlyList<LostSetting> Problems => reader.Problems;

    /// <param name="name">The name of the policy.</param>
    /// <returns>The policy, or null if it would be empty.</returns>
    public ClassPolicy? Convert(string name)
    {
        Add("sourceRanges", ConvertSourceRanges(), LossImpact.AccessControl);
        Add("blockedUserAgents", ConvertUserAgents(), LossImpact.AccessControl);
        Add("externalAuth", ConvertGlobalAuth(), LossImpact.AccessControl);
        Add("limits", ConvertBodySize(), LossImpact.Setting);
        Add("clientIP", NginxConnectionKeys.ConvertClientIP(reader, report), LossImpact.AccessControl);
        Add("tls", NginxConnectionKeys.ConvertTls(reader));
        Add("upstream", NginxConnectionKeys.ConvertUpstream(reader));
        Add("compression", ConvertCompression());
        Add("headers", ConvertHeaders());
        Add("errorPages", ConvertErrorPages());
        AddOverrides();
        if (NginxRequestSettings.ConvertHeaderSize(reader) is { } headerSize)
            spec.GetOrAddObject("limits")["headerSize"] = headerSize;
        if (reader.TakeNumber("client-body-timeout") is { } seconds)
        {
            var supported = Math.Clamp(seconds, 1, MaxBodyTimeoutSeconds);
            spec.GetOrAddObject("limits")["bodyTimeout"] = NginxConnectionKeys.FormatDuration(supported);
            if (supported != seconds)
                reader.Lose("client-body-timeout", $"{seconds}s is out of range.", $"The policy uses {supported}s.");
        }

        NginxRequestSettings.CheckForwardedHeaders(reader);
        NginxLogKeys.Convert(reader, report, writesDefaults);
        reader.ReportUnreadKeys();

        // The owner of a Service chooses its type, so the type must not make the output grant a permission.
        var policy = new ClassPolicy(new ObjectKey(context.GatewayNamespace, name), spec);
        var services = policy.GetBackends().Select(backend => new ObjectKey(backend.Namespace ?? "", backend.Name));
        foreach (var service in services.Where(simulation.IsForbiddenExternalName))
        {
            reader.LoseConfig($"The policy uses Service {service}, which has the type ExternalName.",
                "Set the Helm value gateway.allowExternalNames if all namespaces may use servers outside the cluster.",
                LossImpact.Invalid);
        }

        return spec.Count > 0 ? policy : null;
    }

    /// <summary>Converts the redirects to HTTPS. Call this method before <see cref="Convert"/>.</summary>
    public void ConvertRedirect(ClassPlan plan)
    {
        if (reader.TakeBoolean("force-ssl-redirect") == true)
            plan.Annotations[IngressClassAnnotations.ForceSslRedirect] = "true";
        if (reader.TakeBoolean("ssl-redirect") == false)
            plan.Annotations[IngressClassAnnotations.SslRedirect] = "false";
    }

    /// <summary>Converts a key of an nginx map to a regular expression for the whole value.</summary>
    private static string ConvertMapKey(string key) => key switch
    {
        ['"', .. var quoted, '"'] => ConvertMapKey(quoted),
        ['\'', .. var quoted, '\''] => ConvertMapKey(quoted),
        ['~', '*', .. var pattern] => $"(?i).*(?:{pattern}).*",
        ['~', .. var pattern] => $".*(?:{pattern}).*",
        _ => $@"(?i)\Q{key}\E",
    };

    private static JsonObject CreateBackend(ObjectKey service, long port) =>
        new() { ["name"] = service.Name, ["namespace"] = service.Namespace, ["port"] = port };

    /// <summary>Parses values with the parser of the annotations that have the same syntax.</summary>
    private static NginxSettings Parse(params (string Annotation, string? Value)[] values) => NginxAnnotations.Read(
        new ObjectKey("default", "default"),
        values.Where(entry => entry.Value is not null)
            .ToDictionary(entry => NginxAnnotations.Prefix + entry.Annotation, entry => entry.Value!));

    /// <summary>Adds a field, unless it is empty or the controller would reject the whole policy for it.</summary>
    private void Add(string field, JsonNode? value, LossImpact impact = LossImpact.Invalid)
    {
        if (value is null || (value is JsonObject { Count: 0 } && field != "compression"))
            return;
        var errors = simulation.ValidateClassPolicy(new JsonObject { [field] = value.DeepClone() }).ToList();
        foreach (var error in errors)
        {
            var detail = $"The output omits {field}, which would be rejected. {error.Message}";
            reader.LoseConfig(detail, error.Fix, impact);
        }

        if (errors.Count == 0)
            spec[field] = value;
    }

    /// <summary>Names the Ingresses that have an annotation with a matching value, or returns null.</summary>
    private string? FindIngresses(Func<string, bool> matches, params string[] annotations)
    {
        var titles = context.Input.Objects
            .Where(item => item.Kind == "Ingress" && annotations.Any(
                name => item.Annotations.GetString(NginxAnnotations.Prefix + name) is { } value && matches(value)))
            .Select(item => item.Title).ToList();
        if (titles.Count == 0)
            return null;
        var rest = titles.Count > MaxExamples ? $" and {titles.Count - MaxExamples} more" : "";
        return string.Join(", ", titles.Take(MaxExamples)) + rest;
    }

    private JsonArray? ConvertUserAgents()
    {
        // nginx reads two backslashes as one.
        var patterns = reader.TakeList("block-user-agents")
            .Select(key => ConvertMapKey(key.Replace(@"\\", @"\", StringComparison.Ordinal))).ToList();
        return patterns.Count > 0 ? MigrationContext.ToArray(patterns) : null;
    }

    private JsonObject ConvertSourceRanges()
    {
        var ranges = new JsonObject();
        if (reader.TakeCidrs("whitelist-source-range") is { Count: > 0 } allowed)
            ranges["allow"] = MigrationContext.ToArray(allowed);
        List<string> denied = [.. reader.TakeCidrs("denylist-source-range"), .. reader.TakeCidrs("block-cidrs")];
        if (denied.Count > 0)
            ranges["deny"] = MigrationContext.ToArray(denied);

        // nginx inherits block-cidrs only in a location that has no source ranges.
        string[] replacing = reader.Take("block-cidrs") is null
            ? ["denylist-source-range"]
            : ["denylist-source-range", "allowlist-source-range", "whitelist-source-range"];
        if (denied.Count > 0 && FindIngresses(_ => true, replacing) is { } affected)
        {
            reader.LoseConfig($"The source ranges of {affected} no longer replace the global deny list.",
                "A client must pass both. To admit more clients, use a separate IngressClass.");
        }

        return ranges;
    }

    /// <summary>Lets Ingresses override the converted fields that are only defaults in ingress-nginx.</summary>
    private void AddOverrides()
    {
        if (spec.GetObject("sourceRanges")?["allow"] is not null)
        {
            Allow("allowList", "any Ingress can replace the global allow list with its own. cert-manager relies on "
                + "that for HTTP-01 challenges");
        }

        if (spec.GetObject("limits")?["bodySize"] is not null)
            Allow("bodySize", "any Ingress can raise or remove the body limit with proxy-body-size");
        const string Challenges = $"{NginxDifferences.ChallengeDirectory}/";
        var exemptPaths = $"{installation.Config["no-auth-locations"] ?? Challenges}"
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (spec["externalAuth"] is not null
            && !exemptPaths.Any(path => Challenges.StartsWith(path, StringComparison.Ordinal)))
            spec.GetOrAddObject("ingressOverrides")["acmeChallenges"] = false;

        void Allow(string field, string effect)
        {
            spec.GetOrAddObject("ingressOverrides")[field] = true;
            report.Notes.Add($"The policy sets ingressOverrides.{field}. As in ingress-nginx, {effect}.");
        }
    }

    private JsonObject? ConvertGlobalAuth()
    {
        const string Key = "global-auth-url";
        const string UseAnnotations = $"Set the annotation {NginxAnnotations.Prefix}auth-url on each Ingress, with "
            + "auth-signin and auth-response-headers in place of the global keys.";
        var settings = Parse(
            ("auth-url", reader.Take(Key)), ("auth-signin", reader.Take("global-auth-signin")),
            ("auth-response-headers", reader.Take("global-auth-response-headers")));
        if (reader.Take(Key) is not { } url)
            return null;
        var text = UrlCredentials.Remove(url);
        if (settings.FailsClosed || settings.ExternalAuth is not { Url: { UsesTls: false, Service: { } service } } auth)
        {
            var cause = settings.Problems.Count > 0
                ? string.Join(' ', settings.Problems.Select(problem => problem.Diagnostic.Message))
                : "It is not a Service over HTTP.";
            reader.Lose(Key, $"Authorization with {text} is not converted. {cause}",
                UseAnnotations, LossImpact.AccessControl);
            return null;
        }

        if (auth.Url.PathAndQuery.Contains('$', StringComparison.Ordinal))
        {
            reader.Lose(Key, $"Authorization with {text} is not converted. A policy's path has no variables.",
                UseAnnotations, LossImpact.AccessControl);
            return null;
        }

        foreach (var problem in settings.Problems)
            reader.Lose("global-auth-signin", problem.Diagnostic.Message, problem.Diagnostic.Fix);
        if (FindIngresses(value => value != "true", "enable-global-auth", "auth-url") is { } exempt)
        {
            reader.Lose(Key, $"{exempt} cannot opt out of the authorization of the class.",
                "Replace externalAuth with auth-url on each Ingress that needs the login.", LossImpact.Invalid);
        }

        report.Notes.Add("externalAuth sends the client's Host, cookies and credentials, but not all of its headers. "
            + "If the server reads another header, such as an API key, list it and Cookie in requestHeaders.");
        var result = new JsonObject
        {
            ["backendRef"] = CreateBackend(service, auth.Url.Port),
            ["path"] = auth.Url.PathAndQuery,
        };
        result.SetCopy("signInURL", auth.SignInUrl);
        if (auth.ResponseHeaders.Count > 0)
            result["responseHeaders"] = MigrationContext.ToArray(auth.ResponseHeaders);
        else
            report.Notes.Add("Backends receive all headers of the authorization server. Set responseHeaders.");
        return result;
    }

    private JsonObject? ConvertBodySize()
    {
        const string Key = "proxy-body-size";
        var settings = Parse((Key, reader.Take(Key)));
        foreach (var problem in settings.Problems)
            reader.Lose(Key, $"Invalid size \"{problem.Value}\".", problem.Diagnostic.Fix, LossImpact.Invalid);
        if (settings.Policy.MaxBodyBytes is null)
            return null;
        var size = reader.Take(Key)!.ToUpperInvariant();
        return new JsonObject { ["bodySize"] = char.IsAsciiDigit(size[^1]) ? size : $"{size}i" };
    }

    private JsonObject? ConvertCompression()
    {
        var usesGzip = reader.TakeBoolean("use-gzip") == true;
        var usesBrotli = reader.TakeBoolean("enable-brotli") == true;
        if (!usesGzip && !usesBrotli)
            return null;
        report.Notes.Add("compression offers both gzip and Brotli. Unless the policy sets minSize and contentTypes, it "
            + "applies to common text types from 1 KiB.");
        var compression = new JsonObject();
        List<string> types = [.. reader.TakeList("gzip-types", ' '), .. reader.TakeList("brotli-types", ' ')];

        // nginx always compresses HTML. For "*", Clarion's default list skips the types that are already compressed.
        if (types.Count > 0 && !types.Contains("*"))
            compression["contentTypes"] = MigrationContext.ToArray(types.Prepend("text/html").Distinct());
        if (reader.TakeNumber(usesGzip ? "gzip-min-length" : "brotli-min-length") is { } minSize)
            compression["minSize"] = $"{minSize}";
        return compression;
    }

    private JsonObject ConvertHeaders()
    {
        var headers = new JsonObject();
        if (ReadHeaders("proxy-set-headers", "proxySetHeaders") is { Count: > 0 } requestHeaders)
            headers["request"] = new JsonObject { ["set"] = requestHeaders };
        if (ReadHeaders("add-headers", "addHeaders") is { Count: > 0 } responseHeaders)
            headers.GetOrAddObject("response")["set"] = responseHeaders;
        if (reader.TakeList("hide-headers") is { Length: > 0 } hidden)
            headers.GetOrAddObject("response")["remove"] = MigrationContext.ToArray(hidden);

        var allowsUnderscores = reader.TakeBoolean("enable-underscores-in-headers") == true;
        var allowsPunctuation = reader.TakeBoolean("ignore-invalid-headers") == false;
        if (allowsUnderscores || allowsPunctuation)
            headers["allowUnderscores"] = true;

        var isEnabled = reader.TakeBoolean("hsts");
        var maxAge = reader.TakeNumber("hsts-max-age");
        var includesSubdomains = reader.TakeBoolean("hsts-include-subdomains");
        var preloads = reader.TakeBoolean("hsts-preload");
        if (isEnabled ?? (maxAge is not null || includesSubdomains is not null || preloads is not null))
        {
            var hsts = headers.GetOrAddObject("hsts");
            hsts.SetCopy("maxAgeSeconds", maxAge);
            hsts["includeSubdomains"] = includesSubdomains ?? true;
            hsts.SetCopy("preload", preloads);
        }

        return headers;
    }

    /// <param name="key">The key that names a ConfigMap with headers.</param>
    /// <param name="helmValue">The field of <c>controller</c> from which the chart creates that ConfigMap.</param>
    private JsonArray ReadHeaders(string key, string helmValue)
    {
        var entries = installation.Values.GetObject("controller").GetObject(helmValue);
        if (reader.Take(key) is { } reference && entries is not { Count: > 0 })
        {
            entries = context.Input.Objects.FirstOrDefault(item => item.Title == $"ConfigMap/{reference}")?.Json
                .GetObject("data");
            if (entries is null)
            {
                reader.Lose(key,
                    $"The input has no ConfigMap {AnnotationRedactor.Redact(key, reference)} with headers.",
                    "Save both ConfigMaps in files, and check those files.", LossImpact.NotChecked);
            }
        }

        var headers = new JsonArray();
        foreach (var (name, node) in entries ?? [])
        {
            var value = $"{node}".Trim();
            if (value.Length > 0 && !value.Contains('$', StringComparison.Ordinal))
            {
                headers.Add((JsonNode)new JsonObject { ["name"] = name, ["value"] = value });
                continue;
            }

            // Backends may trust a request header that nginx overwrites, and a client could now set that header.
            reader.Lose(key, $"Header {name} is empty or has an nginx variable.",
                "Remove the header or give it a fixed value in headers of the TrafficPolicy.",
                key == "proxy-set-headers" ? LossImpact.AccessControl : LossImpact.Setting);
        }

        return headers;
    }

    private JsonArray? ConvertErrorPages()
    {
        const string Key = "custom-http-errors";
        if (reader.TakeList(Key) is not { Length: > 0 } codes)
            return null;
        var title = $"Service/{installation.Arguments.Find("default-backend-service")}";
        var service = context.Input.Objects.FirstOrDefault(item => item.Title == title);
        if (service?.Spec.GetArray("ports").EnumerateObjects().FirstOrDefault().GetInt64("port") is not { } port)
        {
            reader.Lose(Key, "The input does not contain the Service of ingress-nginx's default backend.",
                "Use errorPages in the TrafficPolicy of the class.");
            return null;
        }

        report.Notes.Add($"{service.Title} serves the error pages. Keep it when you uninstall ingress-nginx.");
        var numbers = codes.Select(
            code => int.TryParse(code, CultureInfo.InvariantCulture, out var number) ? number : (JsonNode)code);
        var backend = CreateBackend(new ObjectKey(service.Namespace, service.Name), port);
        return new JsonArray(new JsonObject
        {
            ["statusCodes"] = new JsonArray([.. numbers]),
            ["body"] = new JsonObject { ["backendRef"] = backend },
        });
    }
}
