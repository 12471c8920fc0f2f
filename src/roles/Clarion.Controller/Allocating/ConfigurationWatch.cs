using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Allocating;

/// <summary>Reads the configuration, leader or not: a standby too knows all last good versions.</summary>
internal sealed class ConfigurationWatch : IDisposable
{
    private readonly LoopSignal signal;
    private readonly ConfigurationView view;
    private Configuration? current;

    public ConfigurationWatch(ConfigurationInformers informers, TimeProvider time)
    {
        signal = new(time);
        view = new(informers, signal.Set);
    }

    /// <summary>Told of every change, from this loop; must not block.</summary>
    public event Action? Changed;

    /// <summary>What is in force; null before the first complete view.</summary>
    public Configuration? Current => Volatile.Read(ref current);

    public Instant LastIteration => signal.LastIteration;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (view.IsComplete && view.Read() is var next && !ReferenceEquals(next, Current))
            {
                Volatile.Write(ref current, next);
                Changed?.Invoke();
            }

            await signal.WaitAsync(null, cancellationToken);
        }
    }

    public void Dispose()
    {
        view.Dispose();
        signal.Dispose();
    }
}
