using Clarion.Tests.Integration.Proxy.Comparison.Peers;

namespace Clarion.Tests.Integration.Proxy.Comparison;

/// <summary>The state in which a response or a request arrives.</summary>
internal enum Delivery
{
    Complete,

    /// <summary>The proxy has sent its own response.</summary>
    Error,

    /// <summary>The headers have arrived, and the framing shows that the body is incomplete.</summary>
    Truncated,

    /// <summary>The connection or the stream has ended before the headers.</summary>
    Nothing,
    Hangs,

    /// <summary>The body is incomplete although it has a regular end.</summary>
    SilentlyTruncated,
    Corrupted,
}

/// <summary>The observations other than the response and the number of runs.</summary>
[Flags]
internal enum Flaws
{
    None = 0,

    /// <summary>The request is corrupted or silently truncated.</summary>
    DamagesRequest = 1,

    /// <summary>The data that a client has sent before it closed the connection does not arrive.</summary>
    LosesRequest = 2,

    /// <summary>The proxy holds back the start of a response while the backend pauses.</summary>
    DelaysResponse = 4,

    /// <summary>The proxy leaves the backend waiting after the end of the client's request.</summary>
    HoldsBackend = 8,

    /// <summary>The proxy opens a new connection although it has an idle one.</summary>
    MissesReuse = 16,

    /// <summary>A later request fails, for example because the proxy has kept a broken connection.</summary>
    BreaksNextRequest = 32,
}

/// <summary>The observations of the client and the backend in one trial.</summary>
/// <param name="Status">The status code, or 0 if there is none.</param>
/// <param name="Runs">How often the backend has started to process the request.</param>
internal sealed record Outcome(Delivery Response, int Status, int Runs, Flaws Flaws = Flaws.None)
{
    private const int MaxRuns = 3;

    /// <summary>A higher rank is better. An error and a truncated response both show the client a failure.</summary>
    private int Rank => -(int)(Response == Delivery.Truncated ? Delivery.Error : Response);

    /// <summary>Returns whether the outcome is one that neither a race nor a busy machine can excuse.</summary>
    public bool IsHarmful(Combination combination) => Response == Delivery.Corrupted
        || Flaws.HasFlag(Flaws.DamagesRequest) || (Runs > 1 && !combination.IsIdempotent);

    public bool IsAtLeastAsGoodAs(Outcome nginx)
    {
        if (Rank < nginx.Rank || !nginx.Flaws.HasFlag(Flaws))
            return false;
        if (Rank > nginx.Rank)
            return Runs <= Math.Max(MaxRuns, nginx.Runs);
        var hasOtherError = (Response, nginx.Response) is (Delivery.Error, Delivery.Error)
            && Status != nginx.Status && Status != Http2Peer.GrpcErrorStatus;
        return !hasOtherError && Runs <= Math.Max(1, nginx.Runs);
    }

    /// <summary>Returns a text such as <c>200 Complete, runs=2</c>.</summary>
    public override string ToString()
    {
        var status = Status == 0 ? "" : $"{Status} ";
        var flaws = Flaws == Flaws.None ? "" : $", {Flaws}";
        return $"{status}{Response}, runs={Runs}{flaws}";
    }
}
