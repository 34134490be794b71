using Orleans.Concurrency;

namespace SwarmOrleans.Silo.History;

/// <summary>One manager's copy of the history, in encoded messages. The key is the manager's node ID.</summary>
internal interface IHistoryCopyGrain : IGrainWithStringKey
{
    /// <summary>Takes a position, and returns the rows after it: both are <c>TimelineChanges</c>.</summary>
    [AlwaysInterleave]
    Task<byte[]> ReadEventsAsync(byte[] position);

    /// <summary>Stores a <c>MinuteBatch</c>.</summary>
    [AlwaysInterleave]
    Task<bool> AddMinutesAsync(byte[] batch);

    /// <summary>Answers a <c>MinuteQuery</c> with a <c>MinuteList</c>.</summary>
    [AlwaysInterleave]
    Task<byte[]> ListMinutesAsync(byte[] query);
}
