using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Policies;
using Clarion.Translation.Policies.Reading;

namespace Clarion.Translation.Views;

/// <summary>Removes the credentials that can be written into the settings of a policy instead of a Secret.</summary>
public static class PolicyRedactor
{
    /// <summary>The fields with a URL, or with a path that can have a query.</summary>
    public static IReadOnlyList<string> UrlFields { get; } =
        ["url", "signInURL", "redirectURL", "location", "path", "replacement"];

    /// <summary>Returns the redacted spec of a policy as JSON.</summary>
    public static JsonObject GetSpec(TrafficPolicy policy)
    {
        var spec = JsonSerializer.SerializeToNode(policy, Kinds.TrafficPolicy.Json)!["spec"]!.AsObject();
        RedactSpec(spec);
        return spec;
    }

    /// <summary>Redacts the values of headers, inline bodies and parts of URLs in place.</summary>
    public static void RedactSpec(JsonNode? node)
    {
        foreach (var item in node as JsonArray ?? [])
            RedactSpec(item);
        if (node is not JsonObject mapping)
            return;
        foreach (var (name, value) in mapping.ToList())
        {
            // The value of a claim in an allow list names users, and grants nothing without a signed token.
            if (name is "inline" || (name is "value" && !mapping.ContainsKey("claim")))
                mapping[name] = UrlCredentials.Placeholder;
            else if (name is "remove" or "requestHeaders" && value is JsonArray names)
                mapping[name] = new JsonArray([.. names.Select(RedactHeaderName)]);
            else if (value?.GetValueKind() != JsonValueKind.String)
                RedactSpec(value);
            else if (name is "name" or "header")
                mapping[name] = RedactHeaderName(value);
            else if (UrlFields.Contains(name))
                mapping[name] = UrlCredentials.Remove(value.ToString());
            else
                mapping[name] = UrlCredentials.RemoveAll(value.ToString());
        }
    }

    private static JsonNode RedactHeaderName(JsonNode? name) => ValueReader.RedactHeaderName($"{name}");
}
