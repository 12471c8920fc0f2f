using Clarion.Api.Gateways;
using Clarion.Routing.Matching;
using static Clarion.Translation.Ingresses.Nginx.SnippetHeaderRules;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// Collects the header directives of one Ingress's snippets. nginx runs them by module and not in the written order,
/// so each kind has a separate list. An empty value removes its header.
/// </summary>
internal sealed class SnippetHeaders(NginxSettings settings)
{
    /// <summary>The limit on the headers of all snippets, which the proxy processes for each request.</summary>
    public const int MaxHeaders = 64;

    /// <summary>The limit on the variables in those headers.</summary>
    public const int MaxVariables = 32;

    /// <summary>The limit on the length of all hidden headers' names, which each rule of a host repeats.</summary>
    private const int MaxHiddenLength = 512;

    private readonly List<HttpHeader> input = [];
    private readonly List<HttpHeader> toAuthServer = [];
    private readonly List<HttpHeader> toBackend = [];
    private readonly List<HttpHeader> hidden = [];
    private readonly List<HttpHeader> output = [];
    private readonly List<HttpHeader> addedAlways = [];
    private readonly List<HttpHeader> addedOnSuccess = [];
    private int variableCount;

    public int Count { get; private set; }

    /// <summary>Whether a directive changes the client's request before an authorization server gets it.</summary>
    public bool ChangesInput => input.Count > 0;

    /// <summary>Adds a directive of a location or a server. Returns false if it is unsupported.</summary>
    public bool TryAdd(string[] words) => words switch
    {
        ["proxy_set_header", var name, var value] => TryAddToRequest(toBackend, [new HttpHeader(name, value)]),
        ["more_set_input_headers", _, ..] => TryAddToRequest(input, [.. words.Skip(1).Select(ParseLine)]),
        ["more_clear_input_headers", _, ..] => TryAdd(input, [.. words.Skip(1).Select(CreateRemoval)]),
        ["proxy_hide_header", var name] =>
            hidden.Sum(header => header.Name.Length) < MaxHiddenLength && TryAdd(hidden, [CreateRemoval(name)]),
        _ => TryAddToResponse(words),
    };

    /// <summary>Adds a directive that also applies without a backend. Returns false for any other one.</summary>
    public bool TryAddToResponse(string[] words) => words switch
    {
        ["more_set_headers", _, ..] => TryAdd(output, [.. words.Skip(1).Select(ParseLine)]),
        ["more_clear_headers", _, ..] => TryAdd(output, [.. words.Skip(1).Select(CreateRemoval)]),
        // nginx replaces these two headers instead of adding a line.
        ["add_header", var name, ..] when name.ToUpperInvariant() is "ETAG" or "LAST-MODIFIED" => false,
        ["add_header", var name, var value] => TryAdd(addedOnSuccess, [new HttpHeader(name, value)]),
        ["add_header", var name, var value, "always"] => TryAdd(addedAlways, [new HttpHeader(name, value)]),
        _ => false,
    };

    /// <summary>Adds a directive of <c>auth-snippet</c>. Returns false if it is unsupported.</summary>
    public bool TryAddForAuthServer(string[] words) => words is ["proxy_set_header", var name, var value]
        && IsAllowedForAuthServer(name, value) && TryAddToRequest(toAuthServer, [new HttpHeader(name, value)]);

    public NginxSettings AddTo(NginxSettings target)
    {
        if (Count == 0)
            return target;

        // In ingress-nginx, the proxy's and the authorization server's headers survive a removal.
        bool IsProtected(HttpHeader header) => IsSetByProxy(header.Name) || IsSetByAuthServer(header);
        var requestLines = (target.Policy.RequestHeaders?.Set ?? [])
            .Concat(toBackend.Where(header => header.Value.Length > 0 || !IsProtected(header)));
        var authInput = input.Where(header => IsAllowedForAuthServer(header.Name, header.Value));
        return target with
        {
            HiddenHeaders = CreateFilter(hidden, []),
            ExternalAuth = target.ExternalAuth is { } auth
                ? auth with { RequestHeaders = CreateFilter([.. authInput, .. JoinLines(toAuthServer)], []) }
                : null,
            Policy = target.Policy with
            {
                RequestHeaders =
                    CreateFilter([.. input.Where(header => !IsProtected(header)), .. JoinLines(requestLines)], []),
                ResponseHeaders = CreateFilter(output, addedAlways),
                SuccessHeaders = CreateFilter([], addedOnSuccess),
                HasHeaderVariables = variableCount > 0,
            },
        };
    }

    private static HttpHeader CreateRemoval(string name) => new(name, "");

    /// <summary>Parses NAME: VALUE. The headers-more module skips all colons and spaces before the value.</summary>
    private static HttpHeader ParseLine(string line) => line.Split(':', 2) is [var name, var value]
        ? new HttpHeader(name, value.TrimStart(':', ' '))
        : CreateRemoval(line);

    /// <summary>Combines the directives for the same header, each of which makes nginx send a line.</summary>
    private static IEnumerable<HttpHeader> JoinLines(IEnumerable<HttpHeader> headers) => headers
        .GroupBy(header => header.Name, header => header.Value, CanonicalHeaderName.Comparer)
        .Select(values => new HttpHeader(values.Key, string.Join(',', values.Where(value => value.Length > 0))));

    /// <param name="replacements">The new values. The last one of each header wins.</param>
    /// <param name="additions">The values to add afterward.</param>
    /// <returns>The filter, or null if it would be empty.</returns>
    private static HttpHeaderFilter? CreateFilter(List<HttpHeader> replacements, List<HttpHeader> additions)
    {
        var values = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var header in replacements)
            values[header.Name] = header.Value;
        var added = new List<HttpHeader>();
        foreach (var header in additions.Where(header => header.Value.Length > 0))
        {
            // A filter removes headers last, so an addition must replace the removal.
            if (values.GetValueOrDefault(header.Name) is "")
                values[header.Name] = header.Value;
            else
                added.Add(header);
        }

        if (values.Count + added.Count == 0)
            return null;
        return new HttpHeaderFilter(
            [.. values.Where(entry => entry.Value.Length > 0).Select(entry => new HttpHeader(entry.Key, entry.Value))],
            added,
            [.. values.Where(entry => entry.Value.Length == 0).Select(entry => entry.Key)]);
    }

    private bool IsSetByAuthServer(HttpHeader header) =>
        settings.ExternalAuth?.ResponseHeaders.Contains(header.Name, CanonicalHeaderName.Comparer) == true;

    private bool TryAddToRequest(List<HttpHeader> list, List<HttpHeader> headers)
    {
        var replacesIdentity = headers.Exists(header => IsForgeableIdentity(header.Name, header.Value)
            || (list == toBackend && header.Value.Length > 0 && IsSetByAuthServer(header)));
        if (!replacesIdentity && TryAdd(list, headers))
            return true;

        // nginx overwrites the client's value, so it must not get through if the directive is acknowledged.
        foreach (var header in headers.Where(header => !IsClientValue(header.Name, header.Value.Trim())))
            TryAdd(list, [CreateRemoval(header.Name)]);
        return false;
    }

    private bool TryAdd(List<HttpHeader> list, List<HttpHeader> headers)
    {
        var variables = headers.Sum(header => header.Value.AsSpan().Count('$'));
        if (Count + headers.Count > MaxHeaders || variableCount + variables > MaxVariables)
            return false;
        if (!headers.TrueForAll(header => IsWritable(header.Name) && IsValidValue(header.Value)))
            return false;
        Count += headers.Count;
        variableCount += variables;
        list.AddRange(headers.Select(header => header with { Value = header.Value.Trim() }));
        return true;
    }
}
