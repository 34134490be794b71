using PuppeteerSharp;
using PuppeteerSharp.Media;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Somebody in front of a browser.</summary>
/// <param name="context">The browser, which shares no cookies with others.</param>
/// <param name="page">The page that they look at.</param>
/// <param name="pictures">Where pictures are made; null for none.</param>
internal sealed class Visit(IBrowserContext context, IPage page, string? pictures) : IAsyncDisposable
{
    private static readonly WaitForFunctionOptions WaitOptions = new() { Timeout = 60_000 };

    public IPage Page => page;

    public string Path => new Uri(page.Url).AbsolutePath;

    /// <summary>Waits until the page shows that text.</summary>
    public async Task ShowsAsync(string text)
    {
        try
        {
            await page.WaitForFunctionAsync("text => document.body?.innerText.includes(text)", WaitOptions, text);
        }
        catch (WaitTaskTimeoutException)
        {
            Assert.Fail($"{page.Url} never showed \"{text}\":\n{await page.EvaluateExpressionAsync<string>("document.body.innerText")}");
        }
    }

    /// <summary>Waits until the page no longer shows that text.</summary>
    public Task HidesAsync(string text) => page.WaitForFunctionAsync("text => document.body && !document.body.innerText.includes(text)", WaitOptions, text);

    /// <summary>Waits until the chart has a visible line and its caption matches.</summary>
    public Task ChartsAsync(string caption) => page.WaitForFunctionAsync(
        """
        (caption, width) => [...document.querySelectorAll('figure')].some(chart =>
            new RegExp(caption).test(chart.querySelector('figcaption').innerText.replace(/\s+/g, ' '))
            && [...chart.querySelectorAll('path')].some(line => line.getBBox().width > width && getComputedStyle(line).stroke !== 'none'))
        """,
        WaitOptions,
        caption,
        pictures is null ? 0 : 70);

    /// <summary>Follows the link with that text, once it is there.</summary>
    public async Task FollowAsync(string link)
    {
        await page.WaitForFunctionAsync("text => [...document.querySelectorAll('a')].some(a => a.textContent === text)", WaitOptions, link);
        await Task.WhenAll(
            page.WaitForNavigationAsync(),
            page.EvaluateFunctionAsync("text => [...document.querySelectorAll('a')].find(a => a.textContent === text).click()", link));
    }

    /// <summary>Presses the button with that text.</summary>
    public Task PressAsync(string button) => Task.WhenAll(
        page.WaitForNavigationAsync(),
        page.EvaluateFunctionAsync("text => [...document.querySelectorAll('button')].find(b => b.textContent === text).click()", button));

    /// <summary>Makes a picture for the README, if it is wanted.</summary>
    public async Task PictureAsync(string name)
    {
        if (pictures is not null)
        {
            await page.ScreenshotAsync(System.IO.Path.Combine(pictures, name));
        }
    }

    /// <summary>Whether the page has room on a phone, in the dark.</summary>
    public async Task FitsOnAPhoneAsync(string picture = "")
    {
        var size = page.Viewport;
        await page.SetViewportAsync(new ViewPortOptions { Width = 390, Height = 760 });
        await page.EmulateMediaFeaturesAsync([new MediaFeatureValue { MediaFeature = MediaFeature.PrefersColorScheme, Value = "dark" }]);
        Assert.True(await page.EvaluateExpressionAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{page.Url} is wider than a phone");
        if (picture.Length > 0)
        {
            await PictureAsync(picture);
        }

        await page.EmulateMediaFeaturesAsync([]);
        await page.SetViewportAsync(size);
    }

    public async ValueTask DisposeAsync() => await context.CloseAsync();
}
