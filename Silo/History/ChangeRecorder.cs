using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Silo.History;

/// <summary>Records the events of the store's changes. Every manager does, so none is lost with a leader.</summary>
internal sealed class ChangeRecorder(ManagerHistory history, ISwarmStore store)
{
    private const int MinorChangesPerMinute = 200;

    // Lower than that of any exit, so that a row which exists does not count the event again.
    private const ulong EarliestVersion = 1;

    private long _minute;
    private int _minorChanges;

    /// <summary>Records the exits that were applied before this manager followed the changes, as at its start.</summary>
    public async Task BeginAsync(StoreView view)
    {
        // Only a row on the disk keeps an exit from being counted twice.
        await history.Timeline.FlushAsync();
        var exits = StoreEvents.LastExits(view, history.Timeline.Now);
        foreach (var exit in exits)
        {
            exit.Version = EarliestVersion;
        }

        history.Timeline.Record(exits);
    }

    public void Record(ChangeBatch batch)
    {
        var now = history.Timeline.Now;
        var events = new List<TimelineEvent>();
        if (_minute != now.Seconds / 60)
        {
            _minute = now.Seconds / 60;
            _minorChanges = 0;
        }

        foreach (var change in batch.Changes)
        {
            if (StoreEvents.IsMinor(change) && ++_minorChanges > MinorChangesPerMinute)
            {
                if (_minorChanges == MinorChangesPerMinute + 1 && store.Leadership.IsLeader)
                {
                    const string Text = "further changes of networks, secrets and configs in this minute are left out";
                    events.Add(TimelineEvents.New(Kind.History, now, Text));
                }

                continue;
            }

            foreach (var happened in StoreEvents.Of(change, batch.View, now))
            {
                happened.Version = change.Version;
                events.Add(happened);
            }

            CountRestarts(change, batch.View);
        }

        history.Timeline.Record(events);
    }

    // The metric is summed over managers.
    private void CountRestarts(in StoreChange change, StoreView view)
    {
        if (change is not { Kind: ObjectKind.Task, New: SwarmTask task, Old: SwarmTask old })
        {
            return;
        }

        var before = old.Lifecycle()?.Restarts ?? 0;
        if (task.Lifecycle() is { } lifecycle && lifecycle.Restarts > before && store.Leadership.IsLeader)
        {
            history.Restarts.Add(view.Find<Service>(task.ServiceId), (int)(lifecycle.Restarts - before));
        }
    }
}
