using System.Collections.Concurrent;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Abstractions;

/// <summary>
/// The identity that this agent has last given to each volume for a start, and whether the managers know it (VOL-11).
/// </summary>
public sealed class StoredGenerations
{
    private readonly ConcurrentDictionary<string, Entry> _entries = new(StringComparer.Ordinal);

    /// <summary>The identity is on the disk, and the managers have yet to hear of it.</summary>
    public void NoteStored(string volume, CopyIdentity identity) => _entries[volume] = new Entry(identity, false);

    /// <summary>The managers have received this identity of the volume.</summary>
    public void NoteReported(string volume, CopyIdentity? identity)
    {
        if (_entries.TryGetValue(volume, out var entry) && entry.Identity.Equals(identity))
        {
            _entries.TryUpdate(volume, entry with { IsReported = true }, entry);
        }
    }

    /// <summary>Whether a copy is from before the last start on its volume.</summary>
    public bool IsOlder(ObservedCopy copy) => NewerThan(copy) is not null;

    /// <summary>The identity that an older copy should have, if only this agent knows it; else null.</summary>
    public CopyIdentity? UnreportedFor(ObservedCopy copy) =>
        NewerThan(copy) is { IsReported: false } entry ? entry.Identity : null;

    // A restore that is rolled back numbers the former content anew, with a later installed version.
    private Entry? NewerThan(ObservedCopy copy)
    {
        if (copy.Identity is not { } found || !_entries.TryGetValue(copy.Volume, out var entry))
        {
            return null;
        }

        var isSameData = entry.Identity.Id == found.Id && entry.Identity.InstalledVersion >= found.InstalledVersion;
        return isSameData && entry.Identity.Generation > found.Generation ? entry : null;
    }

    private sealed record Entry(CopyIdentity Identity, bool IsReported);
}
