using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>
/// The settings that the locations of a snippet and the other Ingresses of its host inherit. As in nginx, a location
/// inherits a directive only if it has none of the same name, so each such group is a separate policy.
/// </summary>
internal sealed class SharedDirectives
{
    public SharedDirectives(NginxSnippet snippet)
    {
        var common = new SnippetHeaders(NginxSettings.Empty);
        var added = new SnippetHeaders(NginxSettings.Empty);
        var timeouts = new ProxyPolicy();
        foreach (var words in snippet.Directives.Select(directive => directive.Words))
        {
            // ingress-nginx uses proxy_set_header and sets the timeouts for the backend in every location.
            if (words is ["send_timeout" or "client_body_timeout", _])
                timeouts = SnippetAnnotations.SetTimeout(timeouts, words) ?? timeouts;
            else if (words is [not "proxy_set_header" and var name, ..])
                (name == "add_header" ? added : common).TryAdd(words);
        }

        var settings = common.AddTo(NginxSettings.Empty with { Policy = timeouts });
        Common = settings.Policy with { Substitution = snippet.Substitution };
        HiddenHeaders = settings.HiddenHeaders;
        ChangesInput = common.ChangesInput;
        AddedHeaders = added.AddTo(NginxSettings.Empty).Policy;
    }

    /// <summary>The directives of the headers-more and sub_filter modules, and the timeouts for clients.</summary>
    public ProxyPolicy Common { get; }

    /// <summary>The <c>add_header</c> directives.</summary>
    public ProxyPolicy AddedHeaders { get; }

    /// <inheritdoc cref="NginxSettings.HiddenHeaders"/>
    public HttpHeaderFilter? HiddenHeaders { get; }

    /// <inheritdoc cref="SnippetHeaders.ChangesInput"/>
    public bool ChangesInput { get; }
}
