using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Clarion.Gateway.Proxy.Accepting;
using Clarion.Gateway.Proxy.Pods;
using Clarion.Routing.Snapshots;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Gateway.Proxy.Http;

/// <summary>A request and what becomes of it. The server uses it again for the next one of a connection.</summary>
internal sealed class Exchange
{
    public DefaultHttpContext Context { get; } = new();

    public RequestFacts Facts => field ??= new(Context.Request);

    public Attempt Attempt => field ??= new(this);

    /// <summary>Of its connection.</summary>
    public DownstreamConnection Downstream => field ??= Context.Features.GetRequiredFeature<DownstreamConnection>();

    /// <summary>Whom trusted proxies name, or else the other end of the connection.</summary>
    [AllowNull]
    public ClientAddress Client { get => field ?? Downstream.Peer; set; }

    /// <summary>What it is served by, from when its port is known, whatever comes into force later.</summary>
    public ServedSnapshot Snapshot { get; set; } = null!;

    public GatewayPort Port { get; set; } = null!;

    /// <summary>In bytes.</summary>
    public long BodyLengthMax => (Rule?.BodyLengthMax ?? Port.BodyLengthMax) is long max and > 0 ? max : long.MaxValue;

    /// <summary>Headers that authorization servers have set; null: none has been asked.</summary>
    public HashSet<string>? Vouched { get; set; }

    public bool IsWebSocket { get; set; }

    /// <summary>Null: it is not traced.</summary>
    public Activity? Span { get; set; }

    /// <summary>When it came; a timestamp.</summary>
    public long Begin { get; private set; }

    /// <summary>Path and query, as routes see them.</summary>
    public string Target { get => Facts.Target; set => Facts.Target = value; }

    /// <summary>The rule that it went by; null: none is for it.</summary>
    public HttpRule? Rule { get; set; }

    /// <summary>Key of the backend that was chosen; null: none.</summary>
    public string? Backend { get; set; }

    /// <summary>The pod that its client's session is with; null: any will do.</summary>
    public PodPort? Partner { get; set; }

    /// <summary>Where the last pod listens that was asked; null: none was.</summary>
    public string? Pod { get; set; }

    /// <summary>Why the proxy gave an answer of its own; null: a pod did.</summary>
    public string? Reason { get; set; }

    public void Start(IFeatureCollection features)
    {
        Context.Initialize(features);
        (Begin, Target) = (TimeProvider.System.GetTimestamp(), "");
    }

    /// <summary>Gives an answer of the proxy's own.</summary>
    public void Refuse(int status, string reason) => (Context.Response.StatusCode, Reason) = (status, reason);

    /// <summary>An idle connection keeps no snapshot alive.</summary>
    public void End()
    {
        Context.Uninitialize();
        (Client, Snapshot, Port, Span, Vouched, Attempt.Replay) = (null, null!, null!, null, null, null);
        (Rule, Backend, Partner, Pod, Reason) = (null, null, null, null, null);
    }
}
