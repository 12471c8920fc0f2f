namespace Clarion.Testing.Network;

/// <summary>Throttles or pauses the traffic through a <see cref="TcpProxy"/>.</summary>
public sealed class TcpProxyTraffic
{
    private readonly Lock gate = new();
    private TaskCompletionSource resumeSource = CreateCompletedSource();

    /// <summary>The rate limit in bytes per second for each direction, or <c>null</c> for no limit.</summary>
    public int? BytesPerSecond { get; set; }

    /// <summary>Holds back all data. Existing and new connections stay open.</summary>
    public void Pause()
    {
        lock (gate)
        {
            if (resumeSource.Task.IsCompleted)
                resumeSource = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Resumes forwarding.</summary>
    public void Resume()
    {
        lock (gate)
            resumeSource.TrySetResult();
    }

    /// <summary>Waits until the given number of bytes may be forwarded.</summary>
    internal async Task WaitToSendAsync(int bytes)
    {
        if (BytesPerSecond is { } rate)
            await Task.Delay(TimeSpan.FromSeconds((double)bytes / rate), TimeProvider.System);
        Task resumeTask;
        lock (gate)
            resumeTask = resumeSource.Task;
        await resumeTask;
    }

    private static TaskCompletionSource CreateCompletedSource()
    {
        var source = new TaskCompletionSource();
        source.SetResult();
        return source;
    }
}
