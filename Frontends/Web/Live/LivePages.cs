using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Web.Pages;

namespace SwarmOrleans.Web.Live;

/// <summary>The pages that currently have viewers.</summary>
internal sealed class LivePages : IDisposable
{
    /// <summary>How often each open page hears from its manager, changes or not: it turns to another one when it does not.</summary>
    public static readonly TimeSpan Beat = TimeSpan.FromSeconds(10);

    private readonly Dictionary<PageRequest, LivePage> _pages = [];
    private readonly Func<PageRequest, LivePage> _make;
    private readonly ITimer _beat;

    public LivePages(PageRenderer renderer, SwarmChanges changes, TimeProvider time, ILogger<LivePages> logger)
    {
        _make = request => new LivePage(request, renderer, changes, time, logger);
        _beat = time.CreateTimer(_ => Wake(), null, Beat, Beat);
    }

    /// <summary>Looks at a page until disposed of.</summary>
    public LiveReader Open(PageRequest request)
    {
        var woken = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        lock (_pages)
        {
            if (!_pages.TryGetValue(request, out var page))
            {
                _pages.Add(request, page = _make(request));
            }

            page.Add(woken.Writer);
            return new LiveReader(page, woken.Reader, () => Close(request, page, woken.Writer));
        }
    }

    public void Dispose() => _beat.Dispose();

    private void Close(PageRequest request, LivePage page, ChannelWriter<bool> reader)
    {
        lock (_pages)
        {
            if (page.Remove(reader))
            {
                _pages.Remove(request);
            }
        }
    }

    private void Wake()
    {
        LivePage[] pages;
        lock (_pages)
        {
            pages = [.. _pages.Values];
        }

        foreach (var page in pages)
        {
            page.Wake();
        }
    }
}

/// <summary>A viewer's subscription to a page.</summary>
/// <param name="Page">What it shows.</param>
/// <param name="Woken">Says when to look again.</param>
/// <param name="Leave">Ends it.</param>
internal sealed record LiveReader(LivePage Page, ChannelReader<bool> Woken, Action Leave) : IDisposable
{
    public void Dispose() => Leave();
}
