namespace Clarion.Proxy.Capacity;

/// <summary>The facts about a request that its <see cref="ClientConnection"/> needs to account for it.</summary>
internal interface IRequestInFlight
{
    /// <summary>The memory that the request line and the headers occupied on arrival, in bytes.</summary>
    long HeaderBytes { get; }

    /// <summary>The time since the request arrived.</summary>
    TimeSpan Elapsed { get; }
}
