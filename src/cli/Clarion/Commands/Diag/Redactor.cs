using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Clarion.Api.Vocabulary;
using Clarion.Kubernetes.Yaml;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Commands.Diag;

/// <summary>
/// Redacts secrets from a support bundle. Secrets are never collected, but passwords can also appear in BGPPeers, the
/// legacy ConfigMap, pod environment variables and annotations that hold a plain or encoded copy of an object.
/// </summary>
internal sealed partial class Redactor
{
    /// <summary>The placeholder for a redacted value.</summary>
    public const string Placeholder = UrlCredentials.Placeholder;

    /// <summary>
    /// The minimum length for a secret to be redacted from all other text as well. A shorter secret could be part of
    /// any word, so it is redacted only from its own field.
    /// </summary>
    private const int MinSearchLength = 4;

    /// <summary>The prefix of Clarion's environment variables, which hold no secrets and help with diagnosis.</summary>
    private const string ClarionVariablePrefix = "METALLB_";

    private static readonly string[] SecretFields = ["token", "secretkey", "stringData"];
    private static readonly string[] SecretNameParts = ["PASS", "SECRET", "TOKEN", "KEY"];

    private readonly HashSet<string> knownSecrets = new(StringComparer.Ordinal);

    /// <summary>
    /// Redacts possible secrets from a JSON tree in place, and remembers them for later redaction from plain text.
    /// </summary>
    public void Redact(JsonNode? node)
    {
        switch (node)
        {
            case JsonObject mapping:
                RedactObject(mapping);
                break;
            case JsonArray list:
                foreach (var item in list)
                    Redact(item);
                break;
        }
    }

    /// <summary>
    /// Redacts all secrets found so far, and the credentials in URLs, from a text. Longer secrets are replaced first,
    /// because one secret can contain another.
    /// </summary>
    public string Redact(string text)
    {
        foreach (var secret in knownSecrets.OrderByDescending(value => value.Length))
            text = text.Replace(secret, Placeholder, StringComparison.Ordinal);
        return UrlCredentials.RemoveAll(text);
    }

    /// <summary>Removes the queries from the messages about health checks, because they can contain tokens.</summary>
    public static string RedactLog(string text) => LoggedQueryPattern().Replace(text, $"${{1}}{Placeholder}");

    /// <summary>
    /// Redacts a YAML document and drops its comments. If the text is not valid YAML, returns only a comment with the
    /// parse error.
    /// </summary>
    public string RedactYaml(string text)
    {
        if (!YamlText.TryParse(text, out var root, out var error))
            return $"# Omitted because it is not valid YAML: {error}\n";
        Redact(root);
        return YamlText.Write(root);
    }

    /// <summary>The kubelet copies the end of a crashed container's log into the status of its pod.</summary>
    private static string RedactTerminationMessage(string text) =>
        RecordedText.Redact(RedactLog(string.Join('\n', AccessLogFilter.GetOwnMessages(text))));

    /// <summary>The legacy ConfigMap has no schema, so the name of its password field can be misspelled.</summary>
    private static bool IsSecretField(string name) => SecretFields.Contains(name)
        || (name.Contains("passw", StringComparison.OrdinalIgnoreCase) && name != "passwordSecret");

    [GeneratedRegex(@"(responded to /[^\s?]*\?)\S+")]
    private static partial Regex LoggedQueryPattern();

    private void RedactObject(JsonObject mapping)
    {
        mapping.Remove("managedFields");
        if (mapping["annotations"] is JsonObject annotations)
            RedactAnnotations(annotations);
        if (mapping["env"] is JsonArray variables)
            RedactVariables(variables);
        foreach (var (name, value) in mapping.ToList())
        {
            if (IsSecretField(name) && value is not null)
                mapping[name] = RememberAndRedact(value);
            else if (name == "message" && value is JsonValue && mapping.ContainsKey("exitCode"))
                mapping[name] = RedactTerminationMessage(value.ToString());
            else if (name == "message" && value is JsonValue)
                mapping[name] = RecordedText.Redact(value.ToString());
            else
                Redact(value);
        }
    }

    /// <summary>
    /// Redacts all third-party annotations, because tools use annotations to store plain or encoded copies of entire
    /// objects.
    /// </summary>
    private static void RedactAnnotations(JsonObject annotations)
    {
        var thirdPartyNames = annotations.Select(pair => pair.Key)
            .Where(name => !Annotations.HasClarionOrMetalLbPrefix(name) && !IsIngressSetting(name, annotations[name]))
            .ToList();
        foreach (var name in thirdPartyNames)
            annotations[name] = Placeholder;
    }

    /// <summary>Returns whether an annotation determines how Ingresses are served and cannot hold a secret.</summary>
    private static bool IsIngressSetting(string name, JsonNode? value)
    {
        if (name.StartsWith(IngressClassAnnotations.Prefix, StringComparison.Ordinal))
            return name != IngressClassAnnotations.ServiceAnnotations;
        var isSwitch = name.StartsWith(NginxAnnotations.Prefix, StringComparison.Ordinal)
            && value?.ToString() is "true" or "false";
        return isSwitch || name is IngressClassAnnotations.IsDefault or "kubernetes.io/ingress.class";
    }

    /// <summary>
    /// Redacts the values of environment variables, since any of them can be secret. Most values are ordinary words, so
    /// a value is redacted from other text only if the variable's name suggests a secret.
    /// </summary>
    private void RedactVariables(JsonArray variables)
    {
        foreach (var variable in variables.OfType<JsonObject>())
        {
            var name = variable["name"]?.ToString() ?? "";
            if (variable["value"] is not { } value || name.StartsWith(ClarionVariablePrefix, StringComparison.Ordinal))
                continue;
            var looksSecret = SecretNameParts.Any(word => name.Contains(word, StringComparison.OrdinalIgnoreCase));
            variable["value"] = looksSecret ? RememberAndRedact(value) : Placeholder;
        }
    }

    /// <summary>Remembers a secret in its plain, Base64 and JSON-escaped forms, and returns the placeholder.</summary>
    private string RememberAndRedact(JsonNode value)
    {
        // A label such as "passwordless: true" must not remove every Boolean from the bundle.
        if (value is JsonValue && value.ToString() is { Length: >= MinSearchLength } secret and not ("true" or "false"))
        {
            knownSecrets.Add(secret);
            knownSecrets.Add(Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)));
            knownSecrets.Add(JsonEncodedText.Encode(secret, JavaScriptEncoder.UnsafeRelaxedJsonEscaping).Value);
        }

        return Placeholder;
    }
}
