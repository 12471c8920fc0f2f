namespace Clarion.Tests.Integration.Proxy.Fuzzing.Snippets;

/// <summary>Generates snippets whose directives often name the same headers, and damages some of them.</summary>
internal sealed class SnippetGenerator(int seed)
{
    private static readonly string[] Values =
    [
        "", "", "a", "b", "a b", "a;b", "a#b", "a}", "{a}", "a:b", @"a\\b", @"a\b", @"\'a\'", "\\\"", "$host",
        "$scheme://$http_host$request_uri", "${request_method}x", "$remote_addr",
    ];

    private static readonly string[] Damage =
        ["\"", "'", "\\", ";", "#", "{", "}", "$", "${", ")", " ", "\n", "\r", "\t", "\0", "é", "deny all;", ""];

    private readonly Random random = new(seed);

    /// <summary>Returns the snippets of one Ingress, by the short names of their annotations.</summary>
    public Dictionary<string, string> Create()
    {
        var snippets = new Dictionary<string, string>
        {
            ["server-snippet"] = CreateSnippet(random.Next(4), CreateDirective),
            ["configuration-snippet"] = CreateSnippet(random.Next(7), CreateDirective),
        };

        // nginx repeats a server's input directives in the authorization subrequest, and can then respond with 500.
        if (random.Next(2) == 0 && !snippets["server-snippet"].Contains("input", StringComparison.Ordinal))
            snippets["auth-snippet"] = CreateSnippet(random.Next(3), () => CreateHeader("proxy_set_header"));
        return snippets;
    }

    private string CreateSnippet(int count, Func<string> createDirective)
    {
        var text = string.Concat(
            Enumerable.Range(0, count).Select(_ => createDirective() + Pick(";", ";\n", " ; ", "; # deny all;\n")));
        while (text.Length > 0 && random.Next(3) == 0)
        {
            var position = random.Next(text.Length);
            text = text.Remove(position, random.Next(2)).Insert(position, Pick(Damage));
        }

        return text;
    }

    private string CreateDirective() => random.Next(7) switch
    {
        0 => CreateHeader("proxy_set_header"),
        1 or 2 => CreateHeader("add_header") + Pick("", " always"),
        3 or 4 => $"{Pick("more_set_headers", "more_set_input_headers")} {CreateLine()} {Pick("", CreateLine())}",
        _ => $"{Pick("proxy_hide_header", "more_clear_headers", "more_clear_input_headers")} {Quote(PickName())}",
    };

    private string CreateHeader(string directive) => $"{directive} {Quote(PickName())}\t{Quote(Pick(Values))}";

    private string CreateLine() => Quote($"{PickName()}:{Pick("", " ")}{Pick(Values)}");

    private string PickName() => Pick("A", "a", "B", "C");

    private string Quote(string text)
    {
        var quote = Pick("", "\"", "\"", "'");
        return quote + text + quote;
    }

    private string Pick(params string[] choices) => choices[random.Next(choices.Length)];
}
