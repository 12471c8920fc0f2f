using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace Clarion.LabCli;

/// <summary>Reads key presses from the lab's terminal and detects when the terminal is closed.</summary>
internal static class LabTerminal
{
    /// <summary>The bit for SIGHUP in the signal masks of proc(5).</summary>
    private const ulong HangupBit = 1;

    /// <summary>The number of key presses to buffer while a command runs. Further key presses are dropped.</summary>
    private const int MaxBufferedKeys = 32;

    /// <summary>
    /// Handles SIGHUP, which would otherwise terminate the process immediately when its terminal is closed.
    /// </summary>
    /// <param name="onHangup">Called on an arbitrary thread instead of terminating the process.</param>
    /// <returns>The registration, or null if the process was started with SIGHUP ignored, as by nohup.</returns>
    public static IDisposable? RegisterHangupHandler(Action onHangup)
    {
        if (IsHangupIgnored())
            return null;
        return PosixSignalRegistration.Create(PosixSignal.SIGHUP, context =>
        {
            context.Cancel = true;
            onHangup();
        });
    }

    /// <summary>
    /// Starts a thread that reads key presses until the process exits. Terminal echo is off while the thread reads, and
    /// is restored when the process exits.
    /// </summary>
    public static ChannelReader<char> ReadKeys()
    {
        var keys = Channel.CreateBounded<char>(
            new BoundedChannelOptions(MaxBufferedKeys) { FullMode = BoundedChannelFullMode.DropWrite });
        new Thread(() => ReadKeys(keys.Writer)) { IsBackground = true, Name = "keys" }.Start();
        return keys.Reader;
    }

    private static void ReadKeys(ChannelWriter<char> keys)
    {
        try
        {
            while (true)
                keys.TryWrite(Console.ReadKey(intercept: true).KeyChar);
        }
        catch (Exception exception) when (exception is InvalidOperationException or IOException)
        {
            // The terminal was closed.
            keys.TryComplete();
        }
    }

    private static bool IsHangupIgnored()
    {
        const string StatusPath = "/proc/self/status";
        const string IgnoredSignalsField = "SigIgn:";
        var line = File.Exists(StatusPath)
            ? File.ReadLines(StatusPath).FirstOrDefault(
                line => line.StartsWith(IgnoredSignalsField, StringComparison.Ordinal)) : null;
        return ulong.TryParse(
                line?[IgnoredSignalsField.Length..].Trim(), NumberStyles.AllowHexSpecifier,
                CultureInfo.InvariantCulture,
                out var ignoredSignals)
            && (ignoredSignals & HangupBit) != 0;
    }
}
