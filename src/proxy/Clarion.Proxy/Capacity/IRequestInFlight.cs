using Clarion.Proxy.Telemetry;

namespace Clarion.Proxy.Capacity;

/// <summary>The facts about a request that accounting and eviction need. Any thread can read them.</summary>
internal interface IRequestInFlight
{
    ClientAddress Client { get; }

    /// <summary>The NAMESPACE/NAME of the request's route, or of its Gateway if it has no route.</summary>
    string Owner { get; }

    HolderState State { get; }

    ClientTransfer Transfer { get; }

    /// <summary>The memory that the request line and the headers occupied on arrival, in bytes.</summary>
    long HeaderBytes { get; }

    /// <summary>The part of <see cref="ProxyCapacity.Requests"/> that the request holds, in bytes.</summary>
    long AdmittedBytes { get; }

    /// <summary>The part of the connection's charge that <see cref="ReleaseCapacity"/> releases, in bytes.</summary>
    long ChargedBytes { get; }

    /// <summary>
    /// The memory that the request still occupies after an eviction has released its capacity, in bytes. The lock of
    /// its <see cref="ClientConnection"/> guards it.
    /// </summary>
    long EvictedBytes { get; set; }

    /// <summary>The time since the request arrived.</summary>
    TimeSpan Elapsed { get; }

    /// <summary>Returns whether the request's route explicitly allows a wait of the given length.</summary>
    bool AllowsWait(TimeSpan duration);

    /// <summary>Returns the request's capacity to the quotas. It can be called more than once.</summary>
    void ReleaseCapacity();

    /// <summary>Resets the request. The caller holds the lock of its <see cref="ClientConnection"/>.</summary>
    /// <param name="failure">The reason for the access log.</param>
    void Abort(Failure failure);
}
