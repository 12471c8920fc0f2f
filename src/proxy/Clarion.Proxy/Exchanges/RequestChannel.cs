using Clarion.Proxy.Transport.Kestrel;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Exchanges;

/// <summary>
/// An HTTP/1.1 connection or a pooled HTTP/2 stream, which carries one request after another. It caches Kestrel's
/// features, and must hold nothing else: the state of a request belongs in its <see cref="Exchanges.Exchange"/>.
/// </summary>
internal sealed class RequestChannel(IFeatureCollection features)
{
    public DefaultHttpContext Context { get; } = new(new StableFeatures(features));

    public IHttpRequestFeature Request { get; } = features.GetRequiredFeature<IHttpRequestFeature>();

    public bool IsHttp2 { get; } = features.GetRequiredFeature<IHttpRequestFeature>().Protocol == "HTTP/2";

    public IHttpRequestBodyDetectionFeature? BodyDetection { get; } = features.Get<IHttpRequestBodyDetectionFeature>();

    /// <summary>The mask of an HTTP/1.x connection, or null.</summary>
    public RequestLineMask? Mask { get; } = features.Get<RequestLineMask>();

    public DownstreamConnection Downstream => field ??= features.GetRequiredFeature<DownstreamConnection>();

    /// <summary>The current request, or null between requests. Each request gets a new instance.</summary>
    public Exchange? Exchange { get; set; }
}
