using Clarion.Api.Gateways;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Gateways;

/// <summary>
/// Resolves the authorization servers that must allow every request on a listener, which are in its
/// <c>filters.requests</c>. An invalid or unresolved entry fails closed and rejects all requests.
/// </summary>
internal sealed class ListenerAuth
{
    /// <summary>A placeholder without a backend, which makes the proxy reject every request.</summary>
    private static readonly AuthServer DenyAllServer = new(
        null, new HttpExternalAuth("HTTP", new BackendReference("")));

    /// <param name="set">The ListenerSet that defines the listener, or null if the Gateway defines it.</param>
    public ListenerAuth(Listener listener, Gateway gateway, ListenerSet? set, BackendResolver backends)
    {
        if (listener.Protocol is not ("HTTP" or "HTTPS"))
            return;

        foreach (var filter in listener.Filters?.Requests ?? [])
        {
            if (ValidateFilter(filter) is { } violation)
            {
                DenyAll(violation.Complete($"Listener \"{listener.Name}\" rejects all requests with 500 because it"));
                continue;
            }

            var resolution = backends.Resolve(
                set is null ? "Gateway" : "ListenerSet", set?.Metadata ?? gateway.Metadata,
                filter.ExternalAuth!.BackendRef, ReferenceFields.AuthFilter);
            AddServer(filter.ExternalAuth, resolution);
        }
    }

    public List<AuthServer> Servers { get; } = [];

    public List<Backend> Backends { get; } = [];

    /// <summary>The errors of the servers that cannot be called.</summary>
    public List<Diagnostic> Errors { get; } = [];

    private static Diagnostic? ValidateFilter(HttpRouteFilter filter)
    {
        if (filter.Type == "ExternalAuth")
            return RuleValidator.Validate(filter);
        return RuleDiagnostics.Create(
            $"has unsupported filter type \"{filter.Type}\"", "Use only ExternalAuth filters in filters.requests.");
    }

    private void AddServer(HttpExternalAuth settings, BackendResolution resolution)
    {
        if (resolution.Backend is not { } backend)
        {
            DenyAll(resolution.Error!);
            return;
        }

        Backends.Add(backend);
        Servers.Add(new AuthServer(backend.Name, settings, backend.UsesH2c));
    }

    private void DenyAll(Diagnostic error)
    {
        Errors.Add(error.AsFailingClosed());
        Servers.Add(DenyAllServer);
    }
}
