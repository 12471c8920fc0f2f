using System.Globalization;
using System.Runtime.InteropServices;
using System.Threading.Channels;

namespace Clarion.LabCli;

/// <summary>The keys of the terminal that a lab runs on, and its end.</summary>
internal static class LabTerminal
{
    /// <summary>SIGHUP's bit in the masks of proc(5).</summary>
    private const ulong HangupBit = 1;

    /// <summary>More than anybody types while a command runs; what comes then is dropped.</summary>
    private const int WaitingKeysMax = 32;

    /// <summary>
    /// Tells when the terminal goes away, which would end the process at once (SIGHUP), unless whoever started the
    /// process wants it to go on without (nohup).
    /// </summary>
    /// <param name="gone">Called instead of the end of the process; from any thread.</param>
    public static IDisposable? WatchHangup(Action gone) => IgnoresHangup() ? null : PosixSignalRegistration.Create(
        PosixSignal.SIGHUP,
        context =>
        {
            context.Cancel = true;
            gone();
        });

    /// <summary>
    /// Begins to read keys, for the rest of the process: while somebody reads, the terminal shows nothing of what is
    /// typed, and the end of the process gives it back as it was.
    /// </summary>
    public static ChannelReader<char> ReadKeys()
    {
        var keys = Channel.CreateBounded<char>(
            new BoundedChannelOptions(WaitingKeysMax) { FullMode = BoundedChannelFullMode.DropWrite });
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
            // The terminal has gone.
            keys.TryComplete();
        }
    }

    private static bool IgnoresHangup()
    {
        const string Status = "/proc/self/status";
        const string Field = "SigIgn:";
        var line = File.Exists(Status)
            ? File.ReadLines(Status).FirstOrDefault(line => line.StartsWith(Field, StringComparison.Ordinal)) : null;
        return ulong.TryParse(
                line?[Field.Length..].Trim(), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture,
                out var ignored)
            && (ignored & HangupBit) != 0;
    }
}
