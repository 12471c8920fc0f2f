using PuppeteerSharp;

namespace Clarion.Tests.Browser;

/// <summary>Starts Debian's Chromium in headless mode, with access only to the loopback address.</summary>
internal static class Chromium
{
    public static Task<IBrowser> StartAsync() => Puppeteer.LaunchAsync(new LaunchOptions()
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
