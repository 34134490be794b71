using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Web.Pages;

namespace SwarmOrleans.Web.Live;

/// <summary>A page that is rendered once per change and shared by all of its viewers.</summary>
internal sealed partial class LivePage(PageRequest request, PageRenderer renderer, SwarmChanges changes, TimeProvider time, ILogger logger)
{
    // Changes appear within a second (WEB-4): a page renders up to three times a second, less often if rendering is slow.
    private static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMilliseconds(600);
    private const int PauseForWork = 10;

    // Changes come in groups: a task is created, placed and started at about the same time.
    private static readonly TimeSpan Group = TimeSpan.FromMilliseconds(50);

    private readonly List<ChannelWriter<bool>> _readers = [];
    private readonly CancellationTokenSource _stop = new();
    private volatile string _html = "";

    /// <summary>The current HTML; empty before the first render.</summary>
    public string Html => _html;

    /// <summary>Adds one who is woken after each change; the first one starts it.</summary>
    public void Add(ChannelWriter<bool> reader)
    {
        lock (_readers)
        {
            _readers.Add(reader);
            if (_readers.Count == 1)
            {
                // Its calls are made as the first viewer. All viewers may read the same: the request has their stacks.
                _ = RunAsync(_stop.Token);
            }
        }

        reader.TryWrite(true);
    }

    /// <summary>True if the last viewer has left and the page has stopped.</summary>
    public bool Remove(ChannelWriter<bool> reader)
    {
        lock (_readers)
        {
            _readers.Remove(reader);
            if (_readers.Count > 0)
            {
                return false;
            }
        }

        _stop.Cancel();
        return true;
    }

    /// <summary>Wakes all who look.</summary>
    public void Wake()
    {
        lock (_readers)
        {
            _readers.ForEach(r => r.TryWrite(true));
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            for (var hasChanged = true; ;)
            {
                var seen = changes.Count;
                var begin = time.GetTimestamp();
                var content = await MakeAsync(cancellationToken);
                var refreshAfter = (hasChanged ? content?.RefreshAfterChange : null) ?? content?.RefreshAfter;
                if (content is null)
                {
                    refreshAfter = LivePages.Beat;
                }

                var pause = time.GetElapsedTime(begin) * PauseForWork;
                pause = pause < ShortestPause ? ShortestPause : pause > LongestPause ? LongestPause : pause;
                var changed = changes.AfterAsync(seen);
                await UntilOutdatedAsync(content, changed, refreshAfter, cancellationToken);
                hasChanged = changed.IsCompleted;
                var rest = pause - time.GetElapsedTime(begin);
                await Task.Delay(rest > Group ? rest : Group, time, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // No viewers remain.
        }
    }

    private async Task UntilOutdatedAsync(
        PageContent? content, Task changed, TimeSpan? refreshAfter, CancellationToken cancellationToken)
    {
        if (refreshAfter is not { } period)
        {
            await changed.WaitAsync(cancellationToken);
            return;
        }

        while (true)
        {
            await Task.WhenAny(changed, Task.Delay(period, time, cancellationToken)).Unwrap();
            if (changed.IsCompleted || content?.IsCurrent is not { } isCurrent || !await isCurrent(cancellationToken))
            {
                return;
            }
        }
    }

    private async Task<PageContent?> MakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (content, html) = await renderer.RenderAsync(request, cancellationToken);
            if (html != _html)
            {
                _html = html;
                Wake();
            }

            return content;
        }
#pragma warning disable CA1031 // It stays as it was, and is tried again.
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            LogNotMade(e, request.Path);
            return null;
        }
    }

    [LoggerMessage(7203, LogLevel.Error, "cannot refresh web console page {Path}")]
    private partial void LogNotMade(Exception exception, string path);
}
