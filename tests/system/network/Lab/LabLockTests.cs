using Clarion.Lab;

namespace Clarion.Tests.Network.Lab;

public sealed class LabLockTests : IDisposable
{
    private readonly DirectoryInfo tempDirectory = Directory.CreateTempSubdirectory("clarion-");

    private string Folder => Path.Combine(tempDirectory.FullName, "labs");

    private string LockPath => Path.Combine(Folder, "a.lock");

    public void Dispose() => tempDirectory.Delete(recursive: true);

    [Fact]
    public void Lock_is_exclusive_and_leaves_no_files_after_release()
    {
        using (var labLock = LabLock.TryAcquire(LockPath))
        {
            Assert.NotNull(labLock);
            Assert.Null(LabLock.TryAcquire(LockPath));
        }

        Assert.False(Directory.Exists(Folder));
        using var next = LabLock.TryAcquire(LockPath);
        Assert.NotNull(next);
    }

    [Fact]
    public void Lock_folder_remains_while_another_lab_holds_a_lock()
    {
        var otherLock = LabLock.TryAcquire(Path.Combine(Folder, "b.lock"));
        LabLock.TryAcquire(LockPath)!.Dispose();

        Assert.True(Directory.Exists(Folder));
        otherLock!.Dispose();
        Assert.False(Directory.Exists(Folder));
    }

    [Fact]
    public async Task Lock_has_at_most_one_holder_under_contention()
    {
        const int Workers = 8, AcquisitionsPerWorker = 200;
        var holders = 0;
        var overlaps = 0;

        await Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => Task.Run(() =>
        {
            for (var acquisitions = 0; acquisitions < AcquisitionsPerWorker;)
            {
                using var labLock = LabLock.TryAcquire(LockPath);
                if (labLock is not null)
                {
                    if (Interlocked.Increment(ref holders) > 1)
                        Interlocked.Increment(ref overlaps);
                    acquisitions++;
                }

                Thread.Yield();
                if (labLock is not null)
                    Interlocked.Decrement(ref holders);
            }
        })));

        Assert.Equal(0, overlaps);
        Assert.False(Directory.Exists(Folder));
    }
}
