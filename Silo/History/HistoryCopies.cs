using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.History;

/// <summary>Joins the managers' copies through their grains. A manager that does not answer is named.</summary>
internal sealed class HistoryCopies(
    ManagerHistory history, ISwarmStore store, Func<IGrainFactory?> grains, TimeProvider time)
{
    private static readonly TimeSpan PullTime = TimeSpan.FromSeconds(3);

    /// <summary>Copies the events that other managers have. A long backlog takes several calls.</summary>
    /// <returns>What may still be missing.</returns>
    public async Task<List<string>> PullAsync() =>
        [.. (await Task.WhenAll(Others().Select(PullAsync))).OfType<string>()];

    /// <returns>The list, and the position from which to follow it.</returns>
    public async Task<(EventList List, TimelineChanges End)> ListEventsAsync(EventFilter filter)
    {
        var warnings = filter.Query.FromCopy ? [] : await PullAsync();
        var (list, end) = await history.Timeline.ListAsync(filter);
        list.Warnings.AddRange(warnings);
        if (history.Timeline.WriteError is { } error)
        {
            list.Warnings.Add($"the newest events are missing: {error}");
        }

        return (list, end);
    }

    /// <summary>Stores what was collected here on every manager that answers.</summary>
    public async Task StoreMinutesAsync()
    {
        var batch = history.Collector.Take();
        if (batch.Rows.Count > 0)
        {
            var sending = Others().Select(other => CallAsync(other, copy => copy.AddMinutesAsync(batch.ToByteArray())));
            await Task.WhenAll([history.Minutes.AddAsync(batch), .. sending]);
        }
    }

    public async Task<MinuteList> ListMinutesAsync(MinuteQuery query)
    {
        var copies = await Task.WhenAll([history.Minutes.ListAsync(query), .. Others().Select(AskAsync)]);
        return new MinuteList
        {
            Points = { MinuteSums.Merge(copies, MinuteSums.StepOf(query)) },
            Warnings = { copies.SelectMany(copy => copy.Warnings) },
        };

        async Task<MinuteList> AskAsync(Node other)
        {
            var answer = await CallAsync(other, copy => copy.ListMinutesAsync(query.ToByteArray()));
            return answer is null ? new() { Warnings = { Unanswered(other) } } : MinuteList.Parser.ParseFrom(answer);
        }
    }

    private static string Unanswered(Node manager) =>
        $"manager {manager.DisplayName()} does not answer, or is starting; what only it has recorded is missing";

    private IEnumerable<Node> Others()
    {
        var view = store.Current;
        return view.All<Manager>()
            .Where(manager => manager.Id != store.ManagerId)
            .Select(manager => view.Find<Node>(manager.Id))
            .OfType<Node>();
    }

    private Task<T?> CallAsync<T>(Node manager, Func<IHistoryCopyGrain, Task<T>> call) =>
        grains.TryAsync(factory => call(factory.GetGrain<IHistoryCopyGrain>(manager.Id)), time);

    private async Task<string?> PullAsync(Node manager)
    {
        var began = time.GetTimestamp();
        try
        {
            while (time.GetElapsedTime(began) < PullTime)
            {
                var seen = await history.Timeline.PositionInAsync(manager.Id);
                if (await CallAsync(manager, copy => copy.ReadEventsAsync(seen.ToByteArray())) is not { } answer)
                {
                    return Unanswered(manager);
                }

                var changes = TimelineChanges.Parser.ParseFrom(answer);
                if (changes.Events.Count > 0)
                {
                    await history.Timeline.MergeAsync(manager.Id, changes);
                }

                if (!changes.HasMore)
                {
                    return null;
                }
            }

            return $"events of manager {manager.DisplayName()} are still being copied";
        }
        catch (IOException e)
        {
            return $"events of manager {manager.DisplayName()} cannot be copied: {e.Message}";
        }
    }
}
