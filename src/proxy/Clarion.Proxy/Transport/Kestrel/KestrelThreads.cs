using System.IO.Pipelines;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace Clarion.Proxy.Transport.Kestrel;

/// <summary>Keeps the work on the event loop that Kestrel would pass to the thread pool, mainly for HTTP/2.</summary>
/// <remarks>
/// Kestrel has no public setting for this. Its internal inline mode is unsafe: a stream then runs the frame writer
/// under its own lock, and deadlocks with a WINDOW_UPDATE on another thread. The measures here run no code under a
/// lock, so they change only the cost and the fairness. <c>KestrelThreadsTests</c> fails if a new version escapes one.
/// </remarks>
internal static class KestrelThreads
{
    private const string Core = "Microsoft.AspNetCore.Server.Kestrel.Core";

    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo StreamContext =
        Type.GetType($"{Core}.Internal.Http2.Http2Stream, {Core}")!.GetField("_context", Private)!;

    private static readonly FieldInfo StartsStreamsInline =
        Type.GetType($"{Core}.Internal.Http2.Http2Connection, {Core}")!.GetField("_scheduleInline", Private)!;

    /// <summary>Makes the pipes of a new server continue their readers in a step of the loop.</summary>
    public static void SchedulePipesOnLoops(IServer server) => SetScheduler(GetServices(server), new LoopScheduler());

    /// <summary>Makes the connection of an HTTP/2 stream start its later streams where it parses them.</summary>
    public static void StartStreamsInline(IFeatureCollection stream) =>
        StartsStreamsInline.SetValue(GetConnection(StreamContext.GetValue(stream)!), true);

    /// <summary>
    /// Makes the awaits of an HTTP/2 connection's frame writer continue on the loop from now on. That asynchronous
    /// method starts on the thread pool, and the runtime removes the context from the thread when the method yields.
    /// </summary>
    /// <param name="frames">
    /// The data that the caller flushes. Only the frame writer flushes headers, apart from a request that sends
    /// 100 Continue and can also continue on the loop.
    /// </param>
    public static void MoveFrameWriterToLoop(LoopSocket socket, ReadOnlySpan<byte> frames)
    {
        // The type follows three bytes of length (RFC 9113, section 4.1).
        const byte HeadersFrame = 1;
        if (frames is [_, _, _, HeadersFrame, ..])
            SynchronizationContext.SetSynchronizationContext(new LoopContext(socket));
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ServiceContext")]
    [return: UnsafeAccessorType($"{Core}.Internal.ServiceContext, {Core}")]
    private static extern object GetServices([UnsafeAccessorType($"{Core}.KestrelServerImpl, {Core}")] object server);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Scheduler")]
    private static extern void SetScheduler(
        [UnsafeAccessorType($"{Core}.Internal.ServiceContext, {Core}")] object services, PipeScheduler scheduler);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_StreamLifetimeHandler")]
    [return: UnsafeAccessorType($"{Core}.Internal.Http2.IHttp2StreamLifetimeHandler, {Core}")]
    private static extern object GetConnection(
        [UnsafeAccessorType($"{Core}.Internal.Http2.Http2StreamContext, {Core}")] object streamContext);

    private sealed class LoopScheduler : PipeScheduler
    {
        public override void Schedule(Action<object?> action, object? state)
        {
            if (EventLoop.Current is { } loop)
                loop.PostFollowUp(() => action(state));
            else
                ThreadPool.Schedule(action, state);
        }
    }

    private sealed class LoopContext(LoopSocket socket) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => socket.Loop.Post(socket, () =>
        {
            SetSynchronizationContext(this);
            try
            {
                d(state);
            }
            finally
            {
                SetSynchronizationContext(null);
            }
        });
    }
}
