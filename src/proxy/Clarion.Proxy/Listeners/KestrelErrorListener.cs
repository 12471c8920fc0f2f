using System.Diagnostics.Metrics;

namespace Clarion.Proxy.Listeners;

/// <summary>
/// Reports the connection errors that Kestrel handles internally, such as malformed requests and timeouts. These errors
/// never reach the request handler.
/// </summary>
internal sealed class KestrelErrorListener : IDisposable
{
    private readonly MeterListener listener = new();

    /// <param name="onError">
    /// Called with the <c>error.type</c> tag of Kestrel's connection metric. The tag has about 50 possible values.
    /// </param>
    public KestrelErrorListener(Action<string> onError)
    {
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "kestrel.connection.duration")
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, _, labels, _) =>
        {
            foreach (var (name, value) in labels)
            {
                if (name == "error.type")
                    onError($"{value}");
            }
        });
        listener.Start();
    }

    public void Dispose() => listener.Dispose();
}
