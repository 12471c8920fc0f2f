using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Filters.Content;

/// <summary>Implements nginx's <c>sub_filter</c> for the responses of backends.</summary>
/// <param name="owner">See <see cref="RequestRoute.Owner"/>.</param>
internal sealed class SubstitutionFilter(
    (byte[] From, byte[] To)[] texts, bool isOnce, IReadOnlyList<string> contentTypes, string owner) : IFilter
{
    public static SubstitutionFilter? Create(EffectivePolicy policy, RequestRoute route) =>
        policy.Find(entry => entry.Substitution?.Replacements) is { } replacements
            ? new SubstitutionFilter(
                TextReplacer.Encode(replacements), policy.Find(entry => entry.Substitution?.IsOnce) ?? true,
                ["text/html", .. policy.Find(entry => entry.Substitution?.ContentTypes) ?? []], route.Owner)
            : null;

    public async Task InvokeAsync(Exchange exchange, FilterChain next)
    {
        using var body = new SubstitutingBody(exchange, new TextReplacer(texts, isOnce), owner);
        exchange.Context.Response.OnStarting(() => OnStartingAsync(exchange, body));
        await body.RunAsync(next);
    }

    private Task OnStartingAsync(Exchange exchange, SubstitutingBody body)
    {
        var response = exchange.Context.Response;
        var headers = response.Headers;

        // A replacement would corrupt a compressed body, a range or the frames of gRPC or of a WebSocket.
        var isPlain = headers.ContentEncoding is [] or ["identity"] && response.StatusCode is not (101 or 206)
            && response.ContentType is { } type && !ContentRules.IsGrpc(type);
        if (exchange.HasEndpointResponse && isPlain && headers.ContentLength != 0
            && ContentRules.AllowsBody(response.StatusCode)
            && CompressionRules.IsListed(response.ContentType, contentTypes))
        {
            CompressionRules.RemoveIdentityHeaders(headers);
            headers.ETag = default;
            headers.LastModified = default;
            body.TryStart();
        }

        return Task.CompletedTask;
    }
}
