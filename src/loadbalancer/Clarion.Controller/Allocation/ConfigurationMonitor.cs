using Clarion.Hosting.Loops;
using Clarion.Inputs;
using Clarion.Model.Tracking;

namespace Clarion.Controller.Allocation;

/// <summary>
/// Keeps the parsed configuration up to date. It also runs on standby controllers, so that a new leader has the last
/// valid version of every object.
/// </summary>
internal sealed class ConfigurationMonitor : IDisposable
{
    private readonly LoopSignal signal;
    private readonly ConfigurationView view;
    private readonly VipSource vips;
    private readonly TimeProvider time;
    private Configuration? current;

    public ConfigurationMonitor(
        ControllerInformers informers, ImmutableArray<IpAddress> configuredVips, TimeProvider time)
    {
        this.time = time;
        signal = new LoopSignal(time);
        view = new ConfigurationView(informers.Configuration, signal.Set);
        vips = new VipSource(informers.VipAgents, configuredVips, signal.Set);
    }

    /// <summary>Occurs on the monitor's loop after each change. Handlers must not block.</summary>
    public event Action? Changed;

    /// <summary>Gets the active configuration, or null before the initial sync.</summary>
    public Configuration? Current => Volatile.Read(ref current);

    public Instant LastIteration => signal.LastIteration;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            if (Read() is { } next && !ReferenceEquals(next, Current))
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
        vips.Dispose();
        signal.Dispose();
    }

    private Configuration? Read()
    {
        if (!view.IsSynced || vips.Read(Instant.Now(time)) is not { } addresses)
            return null;
        view.SetVips(addresses);
        return view.Read();
    }
}
