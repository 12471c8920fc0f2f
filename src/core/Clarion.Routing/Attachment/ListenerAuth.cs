using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Routing.Backends;
using Clarion.Routing.Reasons;
using Clarion.Routing.Rules;
using Clarion.Routing.Snapshots;

namespace Clarion.Routing.Attachment;

/// <summary>
/// The servers that must let all requests of a listener pass: that of its Gateway's annotation, then those of its
/// <c>filters.requests</c>. A filter that cannot be obeyed lets none pass.
/// </summary>
internal sealed class ListenerAuth
{
    private static readonly AuthServer Nobody = new(null, new("HTTP", new("")));

    /// <param name="set">The ListenerSet that has the listener; null: the Gateway has it itself.</param>
    public ListenerAuth(Listener listener, Gateway gateway, ListenerSet? set, BackendResolver backends)
    {
        if (listener.Protocol is not ("HTTP" or "HTTPS"))
            return;
        if (ExternalAuthAnnotation.CreateFilter(gateway.Metadata) is { } annotation)
            Add(annotation, "Gateway", gateway.Metadata, backends, hasFixedPath: true);
        foreach (var filter in listener.Filters?.Requests ?? [])
            Add(filter, set is null ? "Gateway" : "ListenerSet", set?.Metadata ?? gateway.Metadata, backends);
    }

    public List<AuthServer> Servers { get; } = [];

    public List<Backend> Backends { get; } = [];

    /// <summary>The first server that cannot be asked; null: all can.</summary>
    public BackendAnswer? Unresolved { get; private set; }

    private void Add(
        HttpRouteFilter filter, string kind, ObjectMeta owner, BackendResolver backends, bool hasFixedPath = false)
    {
        var unsupported = filter.Type == "ExternalAuth" ? RuleLimits.FindUnsupported(filter)
            : $"has a filter of type {filter.Type}";
        var answer = unsupported is null ? backends.Find(kind, owner, filter.ExternalAuth!.BackendRef)
            : new(null, RoutingReason.UnsupportedValue, $"the listener {unsupported}, and answers with 500");
        if (answer.Found is { } backend)
        {
            Backends.Add(backend);
            Servers.Add(new(backend.Name, filter.ExternalAuth!, backend.HasHttp2, hasFixedPath));
            return;
        }

        Unresolved ??= answer;
        Servers.Add(Nobody);
    }
}
