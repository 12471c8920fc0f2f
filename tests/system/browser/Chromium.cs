using PuppeteerSharp;
using Xunit.Sdk;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(Clarion.Tests.Browser.Chromium))]
[assembly: Parallelization(Mode = ParallelMode.None)]

namespace Clarion.Tests.Browser;

/// <summary>Starts Debian's Chromium in headless mode, with access only to the loopback address.</summary>
public sealed class Chromium : IAsyncLifetime
{
    public IBrowser Browser { get; private set; } = null!;

    public ValueTask DisposeAsync() => Browser.DisposeAsync();

    public async ValueTask InitializeAsync() => Browser = await Puppeteer.LaunchAsync(new LaunchOptions()
    {
        ExecutablePath = "/usr/bin/chromium",
        Timeout = 120_000,
        DefaultViewport = new ViewPortOptions() { Width = 1280, Height = 800 },
        Args =
        [
            "--no-sandbox", "--disable-gpu", "--no-proxy-server",
            "--host-resolver-rules=\"MAP * ~NOTFOUND, EXCLUDE 127.0.0.1\"",
        ],
    });
}
