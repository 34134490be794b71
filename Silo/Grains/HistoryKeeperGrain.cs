using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Grains;

[OnManager]
internal sealed class HistoryKeeperGrain(ManagerHistory history, ISwarmStore store)
    : Grain, IHistoryCopyGrain, IHistoryKeeperGrain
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

    public Task<bool> AddAsync(string serviceId, Decision[] next)
    {
        history.Journal.Import(serviceId, next);
        return Task.FromResult(true);
    }

    public Task ReplaceAsync(string serviceId, Decision[] all) => AddAsync(serviceId, all);

    public Task<Decision[]> GetAsync(string serviceId) => history.Journal.ExportAsync(serviceId);

    public async Task<Dictionary<string, Decision[]>> AllAsync()
    {
        var all = new Dictionary<string, Decision[]>();
        foreach (var service in store.Current.All<Service>())
        {
            all.Add(service.Id, await GetAsync(service.Id));
        }

        return all;
    }
}
