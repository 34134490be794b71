using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[OnManager]
internal sealed class HistoryKeeperGrain(ManagerHistory history) : Grain, IHistoryCopyGrain
{
    public async Task<byte[]> ReadEventsAsync(byte[] position) =>
        (await history.Timeline.ReadAfterAsync(TimelineChanges.Parser.ParseFrom(position))).ToByteArray();

    public async Task<bool> AddMinutesAsync(byte[] batch)
    {
        await history.Minutes.AddAsync(MinuteBatch.Parser.ParseFrom(batch));
        return true;
    }

    public async Task<byte[]> ListMinutesAsync(byte[] query) =>
        (await history.Minutes.ListAsync(MinuteQuery.Parser.ParseFrom(query))).ToByteArray();
}
