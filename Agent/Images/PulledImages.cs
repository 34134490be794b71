using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>An image that this agent has pulled.</summary>
/// <param name="Id">The engine's id.</param>
/// <param name="Reference">The name that it was pulled by; a tag may have moved since.</param>
internal sealed record PulledImage(string Id, string Reference);

/// <summary>The images that this agent has pulled, and so may remove. The file has a line for each: id and reference.</summary>
internal sealed class PulledImages
{
    private readonly ConcurrentDictionary<PulledImage, long> _usedAt = new();
    private readonly KeyedGate _saving = new();
    private readonly string _file;
    private readonly TimeProvider _time;

    public PulledImages(string file, TimeProvider time)
    {
        (_file, _time) = (file, time);

        // An operation may need room straight after a restart.
        var idleSince = time.GetTimestamp() - (60 * time.TimestampFrequency);
        foreach (var (line, index) in (File.Exists(file) ? File.ReadAllLines(file) : []).Select((line, index) => (line.Split(' '), index)))
        {
            if (line is [var id, var reference])
            {
                _usedAt[new PulledImage(id, reference)] = idleSince + index;
            }
        }
    }

    /// <summary>The images that no task has asked for within that time, least recently used first.</summary>
    public IReadOnlyList<PulledImage> IdleFor(TimeSpan time) => [.. _usedAt.ToArray().Where(e => _time.GetElapsedTime(e.Value) >= time).OrderBy(e => e.Value).Select(e => e.Key)];

    public bool WasUsedWithin(string id, TimeSpan time) =>
        _usedAt.Any(entry => entry.Key.Id == id && _time.GetElapsedTime(entry.Value) < time);

    public void Touch(PulledImage image)
    {
        if (_usedAt.TryGetValue(image, out var before))
        {
            _usedAt.TryUpdate(image, _time.GetTimestamp(), before);
        }
    }

    public Task AddAsync(PulledImage image)
    {
        _usedAt[image] = _time.GetTimestamp();
        return SaveAsync();
    }

    public Task RemoveAsync(string id)
    {
        var hasChanged = false;
        foreach (var image in _usedAt.Keys.Where(image => image.Id == id))
        {
            hasChanged |= _usedAt.TryRemove(image, out _);
        }

        return hasChanged ? SaveAsync() : Task.CompletedTask;
    }

    private Task SaveAsync() => _saving.RunAsync(
        _file,
        async () =>
        {
            try
            {
                await File.WriteAllLinesAsync(DurableFile.TemporaryOf(_file), IdleFor(TimeSpan.MinValue).Select(image => $"{image.Id} {image.Reference}"));
                File.Move(DurableFile.TemporaryOf(_file), _file, overwrite: true);
            }
            catch (IOException)
            {
                // A full disk is what the list is for. It stays in memory, and the next change saves it.
            }
        },
        CancellationToken.None);
}
