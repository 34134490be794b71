using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What the leader does next in a recovery. Level-triggered, so any leader continues it. Pure.</summary>
public static class RecoverySteps
{
    /// <summary>Independent transactions; empty while there is only waiting to do.</summary>
    public static List<StoreTransaction> Next(RecoveryState state)
    {
        if (LostPins.Next(state) is { } pin)
        {
            return [pin];
        }

        var writes = new LostVolumes(state).Next();
        if (writes.Count == 0)
        {
            writes = new HeldServices(state).Next();
        }

        if (writes.Count == 0 && IsOver(state))
        {
            writes.Add(new StoreTransaction().Update(new Recovery(state.Row) { IsDone = true }));
        }

        return writes;
    }

    private static bool IsOver(RecoveryState state) =>
        state.IsWaitOver
        && state.View.All<Service>().All(service => service.RecoveryHold.Length == 0 || state.IsLeftOut(service))
        && state.View.All<VolumeRestore>().All(r => !r.IsRecovery || r.Stage == VolumeRestore.Types.Stage.Done);
}
