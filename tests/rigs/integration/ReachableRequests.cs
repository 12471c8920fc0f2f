using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;

namespace Clarion.Tests.Integration;

/// <summary>
/// Keeps the requests of test servers reachable. Kestrel stops reading a connection whose buffer is full. If the
/// handler only waits, nothing else refers to the connection, and a garbage collection would close it.
/// </summary>
internal static class ReachableRequests
{
    private static readonly ConcurrentDictionary<HttpContext, bool> InFlight = new();

    /// <summary>Returns a handler that refers to each request until <paramref name="handler"/> completes.</summary>
    public static RequestDelegate Wrap(RequestDelegate handler) => async context =>
    {
        InFlight.TryAdd(context, true);
        try
        {
            await handler(context);
        }
        finally
        {
            InFlight.TryRemove(context, out _);
        }
    };
}
