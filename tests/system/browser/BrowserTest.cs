using System.Text.RegularExpressions;
using Clarion.Testing.Sources;
using Clarion.Testing.Waiting;
using Deque.AxeCore.Commons;
using PuppeteerSharp;

namespace Clarion.Tests.Browser;

/// <summary>The base class of tests that use the dashboard in a browser tab.</summary>
public abstract class BrowserTest(Chromium chromium, string dashboardUrl) : IAsyncLifetime
{
    protected const string Markup = "<img src=x onerror=alert`1`>";

    private const string PauseButton = "#pause";

    protected static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    protected static bool IsUpdatingImages => Environment.GetEnvironmentVariable("CLARION_UPDATE") is "1";

    protected IPage Tab { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync()
    {
        Tab = await chromium.Browser.NewPageAsync();
        await Open("");
    }

    public virtual async ValueTask DisposeAsync()
    {
        await Tab.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    /// <param name="page">The path and query after the dashboard's secret.</param>
    protected Task<IResponse> Open(string page) => Tab.GoToAsync(dashboardUrl + page, timeout: 120_000);

    /// <summary>Activates a link with the keyboard, and waits for the new page.</summary>
    protected async Task Follow(string selector)
    {
        await Tab.FocusAsync(selector);
        await Task.WhenAll(Tab.WaitForNavigationAsync(), PressKeys("Enter"));
    }

    protected async Task PressKeys(params string[] keys)
    {
        foreach (var key in keys)
            await Tab.Keyboard.PressAsync(key);
    }

    protected Task<string> GetFocusedText() => Tab.EvaluateExpressionAsync<string>("document.activeElement.innerText");

    protected Task<string> GetText(string selector) =>
        Tab.EvaluateExpressionAsync<string>($"document.querySelector('{selector}')?.innerText ?? ''");

    protected async Task<Match> WaitForText(string selector, string pattern)
    {
        try
        {
            var text = await Eventually.WaitUntilAsync(
                $"{selector} shows {pattern}", TimeSpan.FromMinutes(1), _ => GetText(selector),
                current => Regex.IsMatch(current, pattern), Cancellation);
            return Regex.Match(text, pattern);
        }
        catch
        {
            await SaveScreenshot($"failed-{TestContext.Current.TestMethod?.MethodName}");
            throw;
        }
    }

    /// <summary>Runs the axe accessibility checks in both color schemes.</summary>
    protected async Task AssertAccessible()
    {
        await WaitForText($"{PauseButton}:not([hidden])", "Pause");
        await Tab.ClickAsync(PauseButton); // Pause updates so that the page does not change during the checks.
        await Tab.EvaluateExpressionAsync(new BundledAxeScriptProvider().GetScript() + "\n;0");
        foreach (var scheme in new[] { "dark", "light" })
        {
            await SetColorScheme(scheme);
            var violations = await Tab.EvaluateExpressionAsync<string>("""
                axe.run().then(found => found.violations.map(one => `${one.help}: ${one.nodes[0].html}`).join("\n"))
                """);
            Assert.True(violations.Length == 0, $"{scheme}: {violations}");
        }

        await Tab.ClickAsync(PauseButton);
    }

    /// <summary>Checks that the page is accessible and fits a phone, and saves a screenshot in both widths.</summary>
    protected async Task AssertPresentable(string name)
    {
        await AssertAccessible();
        await SaveScreenshot(name);
        var viewport = Tab.Viewport;
        await Tab.SetViewportAsync(new ViewPortOptions() { Width = 360, Height = 700 });
        await SaveScreenshot($"narrow-{name}");
        Assert.Equal(360, await Tab.EvaluateExpressionAsync<int>("document.documentElement.scrollWidth"));
        await Tab.SetViewportAsync(viewport);
    }

    protected Task SetColorScheme(string scheme) =>
        Tab.EmulateMediaFeaturesAsync(
            [new MediaFeatureValue() { MediaFeature = MediaFeature.PrefersColorScheme, Value = scheme }]);

    /// <summary>
    /// Saves a screenshot in the folder <c>CLARION_SCREENSHOTS</c>, if that variable is set. With
    /// <c>CLARION_UPDATE=1</c>, it also replaces the documentation's image of the same name.
    /// </summary>
    protected async Task SaveScreenshot(string name)
    {
        var options = new ScreenshotOptions() { FullPage = true };
        if (Environment.GetEnvironmentVariable("CLARION_SCREENSHOTS") is { Length: > 0 } folder)
            await Tab.ScreenshotAsync(Path.Combine(folder, $"{name}.png"), options);
        var image = Path.Combine(SourceTree.Root, "docs/images", $"{name}.png");
        if (IsUpdatingImages && File.Exists(image))
            await Tab.ScreenshotAsync(image, options);
    }
}
