namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Judges the snippets in ingress-nginx's ConfigMap, none of which Clarion applies.</summary>
public static class GlobalSnippets
{
    /// <summary>The directives that define something, which has an effect only where another one uses it.</summary>
    private static readonly string[] Definitions =
    [
        "geo", "geoip2", "limit_conn_zone", "limit_req_zone", "load_module", "log_format", "lua_shared_dict", "map",
        "proxy_cache_path", "split_clients", "upstream", "env",
    ];

    /// <summary>Returns the most severe consequence of losing any directive of a snippet.</summary>
    public static SnippetLoss Classify(string snippet) =>
        SnippetParser.Parse(snippet).Select(Classify).DefaultIfEmpty().Max();

    private static SnippetLoss Classify(SnippetDirective directive)
    {
        var words = directive.Words;
        if (Definitions.Contains((directive.Block?.Header ?? words).FirstOrDefault())
            || HarmlessDirectives.IsNotNeeded(words))
            return SnippetLoss.Nothing;
        if (HarmlessDirectives.CanIgnore(words))
        {
            var isMissed = HarmlessDirectives.IsMissed(words) || default(HeaderNameDirectives).Add(words) is not null;
            return isMissed ? SnippetLoss.Behavior : SnippetLoss.Nothing;
        }

        var changesResponses = new SnippetHeaders(NginxSettings.Empty).TryAddToResponse(words)
            || SnippetSubstitutions.Add(null, words) is not null;
        return changesResponses ? SnippetLoss.Behavior : SnippetLoss.PossibleProtection;
    }
}

/// <summary>The kinds of loss that a snippet can cause, from the least to the most severe.</summary>
public enum SnippetLoss
{
    /// <summary>The snippet only tunes nginx, or defines what another snippet could use.</summary>
    Nothing,

    /// <summary>Responses change, but no further client gets one.</summary>
    Behavior,

    PossibleProtection,
}
