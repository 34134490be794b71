using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>Frees disk space by removing images that this agent has pulled and that no spec or revision names, least recently used first.</summary>
internal sealed partial class ImageCleanup(IEngineImages engine, PulledImages pulled, IImageSource managers, int threshold, TimeProvider time, ILogger logger) : IAsyncDisposable
{
    private const int Hysteresis = 5;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    // An image may have been pulled for a container that is not created yet.
    private static readonly TimeSpan MinimumIdleTime = TimeSpan.FromMinutes(1);

    private readonly ILogger _logger = logger;
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private string? _lastError;

    public ImageCleanup Start()
    {
        _running = threshold < 100 ? RunAsync(_stop.Token) : Task.CompletedTask;
        return this;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAny(_running);
        _stop.Dispose();
    }

    public async Task StepAsync(CancellationToken cancellationToken)
    {
        if (pulled.IdleFor(MinimumIdleTime) is not { Count: > 0 } idle || await engine.MeasureDiskAsync(cancellationToken) <= threshold)
        {
            return;
        }

        var candidates = new List<(PulledImage Pulled, EngineImage Image)>();
        foreach (var image in idle)
        {
            if (await engine.InspectAsync(image.Id, cancellationToken) is { } found)
            {
                candidates.Add((image, found));
            }
            else
            {
                await pulled.RemoveAsync(image);
            }
        }

        var used = await managers.FindUsedAsync(candidates.SelectMany(c => NamesOf(c.Image)).Distinct(), cancellationToken);
        foreach (var (image, found) in candidates.Where(c => !NamesOf(c.Image).Intersect(used).Any()))
        {
            if (await engine.MeasureDiskAsync(cancellationToken) <= threshold - Hysteresis)
            {
                return;
            }

            await RemoveAsync(image, found, cancellationToken);
        }
    }

    private static IEnumerable<string> NamesOf(EngineImage image) => [image.Id, .. image.Tags, .. image.Digests];

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await time.DelayAsync(Interval, cancellationToken);
            try
            {
                await StepAsync(cancellationToken);
                _lastError = null;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                if (e.Message != _lastError)
                {
                    LogFailed(_lastError = e.Message);
                }
            }
        }
    }

    private async Task RemoveAsync(PulledImage image, EngineImage found, CancellationToken cancellationToken)
    {
        // Once its tag has moved on, an image is ours only while nobody has given it another.
        var name = (await engine.InspectAsync(image.Reference, cancellationToken))?.Id == image.Id ? image.Reference : found.Tags.Count == 0 ? image.Id : null;
        if (name is null)
        {
            await pulled.RemoveAsync(image);
        }
        else if (pulled.IdleFor(MinimumIdleTime).Contains(image) && await engine.RemoveAsync(name, cancellationToken))
        {
            LogRemoved(image.Reference);
            await pulled.RemoveAsync(image);
        }
    }

    [LoggerMessage(6111, LogLevel.Information, "removed unused image {Image} to free disk space")]
    private partial void LogRemoved(string image);

    [LoggerMessage(6112, LogLevel.Warning, "cannot clean up images: {Reason}")]
    private partial void LogFailed(string reason);
}
