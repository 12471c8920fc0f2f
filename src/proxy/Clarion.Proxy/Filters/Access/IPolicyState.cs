namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// The state of one access control of a policy. <see cref="AccessState"/> disposes it when the access control is
/// removed. Requests in flight can still use it afterward.
/// </summary>
internal interface IPolicyState : IDisposable
{
    /// <summary>Does periodic work, such as removing expired entries. It runs on the thread pool.</summary>
    void Sweep();
}
