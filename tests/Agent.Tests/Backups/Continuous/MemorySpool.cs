using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

internal sealed class MemorySpool : ISpoolFiles
{
    public SpoolJournal? Journal
    {
        get => field?.Clone();
        set
        {
            Kept.BeforeChange?.Invoke();
            field = value?.Clone();
        }
    }

    public MemorySegments Kept { get; } = new();

    public MemorySegments Incoming { get; private set; } = new();

    /// <summary>Where the latest receiver begins.</summary>
    public ulong FirstPosition { get; private set; }

    ISegments ISpoolFiles.Kept => Kept;

    ISegments ISpoolFiles.Incoming => Incoming;

    public void ResetIncoming(string firstSegment)
    {
        Incoming = new MemorySegments();
        FirstPosition = (Convert.ToUInt64(firstSegment[8..16], 16) << 32)
            + (Convert.ToUInt64(firstSegment[16..], 16) * WalFormat.SegmentBytes);
    }
}
