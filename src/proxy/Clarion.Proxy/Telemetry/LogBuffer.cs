namespace Clarion.Proxy.Telemetry;

/// <summary>
/// Collects log lines, and writes them in batches on its own thread. If the reader of the output falls behind, the
/// buffer drops new lines instead of blocking their callers. It is thread-safe.
/// </summary>
internal sealed class LogBuffer : IDisposable
{
    /// <summary>The limit on the lines that wait for the next write, in bytes. It holds about 2,000 requests.</summary>
    public const int Capacity = 1 << 20;

    /// <summary>The length at which a batch is written before <see cref="BatchDelay"/> has passed, in bytes.</summary>
    private const int BatchBytes = 64 << 10;

    private static readonly TimeSpan BatchDelay = TimeSpan.FromMilliseconds(50);

    /// <summary>How long the last batch may delay the exit of the process.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Protects the pending lines. It is never held during a write.</summary>
    private readonly object gate = new();

    /// <summary>Protects <see cref="spare"/> and the output.</summary>
    private readonly Lock writeGate = new();

    private readonly Stream output;
    private readonly Action<int> onDropped;
    private readonly Thread thread;
    private byte[] pending = new byte[Capacity];
    private byte[] spare = new byte[Capacity];
    private int pendingLength;
    private bool isStopped;

    /// <param name="output">Receives only complete lines in each write.</param>
    /// <param name="onDropped">Called with the number of lines that did not fit or could not be written.</param>
    public LogBuffer(Stream output, Action<int> onDropped)
    {
        this.output = output;
        this.onDropped = onDropped;
        thread = new Thread(Run) { IsBackground = true, Name = "Log writer" };
        thread.UnsafeStart();
    }

    /// <param name="line">The line, including its line feed.</param>
    public void Append(ReadOnlySpan<byte> line)
    {
        lock (gate)
        {
            var start = pendingLength;
            if (line.TryCopyTo(pending.AsSpan(start)))
            {
                pendingLength += line.Length;
                if (start == 0 || (start < BatchBytes && pendingLength >= BatchBytes))
                    Monitor.Pulse(gate);
                return;
            }
        }

        onDropped(1);
    }

    /// <summary>Writes the pending lines. It blocks for as long as the output does.</summary>
    public void Flush()
    {
        lock (writeGate)
        {
            Span<byte> batch;
            lock (gate)
            {
                batch = pending.AsSpan(0, pendingLength);
                (pending, spare) = (spare, pending);
                pendingLength = 0;
            }

            try
            {
                output.Write(batch);
            }
            catch (IOException)
            {
                // The cause, such as a full disk, cannot be logged to the same output.
                onDropped(batch.Count((byte)'\n'));
            }
        }
    }

    public void Dispose()
    {
        lock (gate)
        {
            isStopped = true;
            Monitor.Pulse(gate);
        }

        thread.Join(StopTimeout);
    }

    private void Run()
    {
        while (WaitForBatch())
            Flush();
    }

    /// <returns>False if the buffer is disposed and empty.</returns>
    private bool WaitForBatch()
    {
        lock (gate)
        {
            while (pendingLength == 0)
            {
                if (isStopped)
                    return false;
                Monitor.Wait(gate);
            }

            if (pendingLength < BatchBytes && !isStopped)
                Monitor.Wait(gate, BatchDelay);
            return true;
        }
    }
}
