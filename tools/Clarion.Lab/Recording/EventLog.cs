using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace Clarion.Lab.Recording;

/// <summary>
/// The lab's event log in JSON Lines format. Each line has <c>ts</c>, <c>event</c> and the fields of the event.
/// </summary>
/// <param name="path">The file to append to.</param>
internal sealed class EventLog(string path, TimeProvider time) : IDisposable
{
    private readonly Lock gate = new();
    private readonly FileStream file = new(path, FileMode.Append, FileAccess.Write, FileShare.Read);

    /// <summary>Appends an event. This method is thread-safe. If the write fails, the event is dropped.</summary>
    public void Write(string eventName, params ReadOnlySpan<(string Name, string Value)> fields)
    {
        var line = new JsonObject
        {
            ["ts"] = time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture),
            ["event"] = eventName,
        };
        foreach (var (name, value) in fields)
            line[name] = value;
        var text = Encoding.UTF8.GetBytes(line.ToJsonString() + "\n");
        lock (gate)
        {
            try
            {
                file.Write(text);
                file.Flush();
            }
            catch (IOException)
            {
                // A full disk must not stop the lab.
            }
        }
    }

    public void Dispose()
    {
        try
        {
            file.Dispose();
        }
        catch (IOException)
        {
            // The buffered data could not be written, for example because the disk is full.
        }
    }
}
