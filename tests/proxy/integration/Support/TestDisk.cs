using Clarion.Proxy.Capacity;
using Microsoft.Win32.SafeHandles;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A disk with real files and a chosen size.</summary>
internal sealed class TestDisk() : BodyDisk(minFreePercent: 0)
{
    public long Bytes { get; set; } = 100_000_000;

    public bool FailsWrites { get; set; }

    public SafeFileHandle? LastFile { get; private set; }

    public override long GetSpareBytes(long usedBytes) => Bytes - usedBytes;

    public override SafeFileHandle CreateFile() => LastFile = FailsWrites
        ? File.OpenHandle("/dev/full", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite)
        : base.CreateFile();
}
