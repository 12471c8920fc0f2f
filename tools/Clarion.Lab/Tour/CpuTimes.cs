using System.Globalization;

namespace Clarion.Lab.Tour;

/// <summary>The time that all cores of the machine have spent since it booted, in clock ticks (proc_stat(5)).</summary>
internal readonly record struct CpuTimes(long TotalTicks, long IdleTicks)
{
    /// <summary>The CPU usage from which processes often have to wait for a core.</summary>
    private const int BusyPercent = 80;

    public static CpuTimes Read()
    {
        // The fields are user, nice, system, idle, iowait, irq, softirq and steal.
        var fields = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries)[1..9];
        var ticks = Array.ConvertAll(fields, field => long.Parse(field, CultureInfo.InvariantCulture));
        return new CpuTimes(ticks.Sum(), ticks[3] + ticks[4]);
    }

    /// <summary>Describes whether the load since an earlier reading explains a slow step.</summary>
    public string DescribeLoadSince(CpuTimes start)
    {
        var percent = 100 - (100 * (IdleTicks - start.IdleTicks) / Math.Max(1, TotalTicks - start.TotalTicks));
        return percent >= BusyPercent
            ? $"cause: the machine was busy, with a CPU usage of {percent}% during this step"
            : $"cause: unknown, because the CPU usage was only {percent}% during this step";
    }
}
