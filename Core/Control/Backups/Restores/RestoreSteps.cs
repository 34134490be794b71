using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RestoreProgress.Types.Outcome;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Takes a group of restores from step to step. Level-triggered, so any leader continues (BAK-6). Pure.
/// </summary>
public static class RestoreSteps
{
    private const string Cancellation = "it was cancelled";

    private static readonly TimeSpan NodeTimeout = TimeSpan.FromMinutes(2);

    /// <summary>The next write; null while there is only waiting to do.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="row">A row of the group.</param>
    /// <param name="waited">For how long this leader has seen the group in its step.</param>
    /// <param name="now">The time.</param>
    public static StoreTransaction? Next(StoreView view, VolumeRestore row, TimeSpan waited, DateTimeOffset now)
    {
        var draft = new RestoreDraft(view, row, now);
        var lost = draft.Rows.Find(other => TaskFacts.IsDown(view.Find<Node>(other.TargetNodeId)));
        if (draft.Outcome == Outcome.Undecided && lost is not null)
        {
            Fail(draft, Outcome.Failed, $"node {lost.TargetNodeName} is down");
        }
        else if ((UpgradeSwitch.ConflictOf(draft) ?? Advance(draft, waited)) is { } error)
        {
            Fail(draft, Outcome.Failed, error);
        }

        return draft.Finish();
    }

    /// <summary>The write after a node has failed its part of a step.</summary>
    public static StoreTransaction? Failed(StoreView view, VolumeRestore row, string error, DateTimeOffset now)
    {
        var draft = new RestoreDraft(view, row, now);
        if (draft.Step == Step.Reverting)
        {
            draft.Edit(row).Progress.RevertError = error;
        }
        else if (draft.Outcome == Outcome.Undecided)
        {
            Fail(draft, Outcome.Failed, draft.Rows.Count > 1 ? $"{row.Title()}: {error}" : error);
        }

        return draft.Finish();
    }

    /// <summary>The write after a recovery's replay has failed. Its next attempt takes other backups.</summary>
    public static StoreTransaction? Failed(StoreView view, VolumeRestore row, ReplayFault fault, DateTimeOffset now)
    {
        var draft = new RestoreDraft(view, row, now);
        if (draft.Outcome == Outcome.Undecided)
        {
            AddRecoveryNote(draft, ReplayFaults.Add(draft.Edit(row), fault));
            Fail(draft, Outcome.Failed, fault.Error);
        }

        return draft.Finish();
    }

    /// <summary>The write after a load whose end nobody has seen. It begins again with an empty volume.</summary>
    public static StoreTransaction? Interrupted(StoreView view, VolumeRestore row, DateTimeOffset now)
    {
        var draft = new RestoreDraft(view, row, now);
        StopUsers(draft);
        return draft.Finish();
    }

    /// <summary>Puts the former content back, or stops waiting for a node that cannot, or for a start.</summary>
    internal static void Cancel(RestoreDraft draft)
    {
        if (draft.Outcome == Outcome.Undecided)
        {
            Fail(draft, Outcome.Cancelled, Cancellation);
        }
        else if (draft.Step == Step.Reverting && draft.Rows.TrueForAll(IsDoneOrStuck))
        {
            RestoreClaims.SwitchBack(draft);
            Start(draft);
        }
        else if (draft.Step == Step.Starting)
        {
            Finish(draft, "the wait for its services was cancelled");
        }

        static bool IsDoneOrStuck(VolumeRestore row) => row.Progress.IsStepDone || row.Progress.RevertError.Length > 0;
    }

    // Returns why the restore fails, or null.
    private static string? Advance(RestoreDraft draft, TimeSpan waited)
    {
        var isDone = draft.Rows.TrueForAll(row => row.Progress.IsStepDone);
        switch (draft.Step)
        {
            case Step.Downloading when isDone:
                StopDependants(draft);
                break;
            case Step.Downloading when draft.Rows[0].Progress.Source == Source.Archive && waited > NodeTimeout:
                return "the manager that received the archive has stopped responding";
            case Step.StoppingDependants:
                return Await(draft, RestoreWaits.ForDependants(draft, waited), StopUsers);
            case Step.StoppingUsers:
                return Await(draft, RestoreWaits.ForUsers(draft, waited), Install);
            case Step.Installing when isDone:
                RestoreClaims.Switch(draft);
                Load(draft);
                break;
            case Step.Loading when isDone:
                Succeed(draft);
                break;
            case Step.Loading:
                return Await(draft, RestoreWaits.ForLoaders(draft, waited), _ => { });
            case Step.Reverting:
                AwaitRevert(draft);
                break;
            case Step.Starting:
                AwaitStart(draft, RestoreWaits.ForStart(draft, waited));
                break;
            case Step.Finishing when waited > NodeTimeout || draft.Rows.TrueForAll(IsDoneOrAway):
                End(draft);
                break;
        }

        return null;

        bool IsDoneOrAway(VolumeRestore row) => row.Progress.IsStepDone || !draft.View.IsConnected(row.TargetNodeId);
    }

    private static string? Await(RestoreDraft draft, RestoreWait? wait, Action<RestoreDraft> next)
    {
        draft.Rows[0].Note = wait?.Text ?? "";
        if (wait is null)
        {
            next(draft);
        }

        return wait is { HasFailed: true } ? wait.Text : null;
    }

    private static void StopDependants(RestoreDraft draft)
    {
        if (RestoreWaits.ForOtherWork(draft) is { } wait)
        {
            draft.Rows[0].Note = wait.Text;
            return;
        }

        RestoreServices.Stop(draft);
        draft.Enter(Step.StoppingDependants);
    }

    private static void StopUsers(RestoreDraft draft)
    {
        RestoreClaims.Lock(draft);
        draft.Enter(Step.StoppingUsers);
    }

    private static void Install(RestoreDraft draft)
    {
        foreach (var row in draft.Rows)
        {
            row.IsLoadStarted = false;
            if (!row.Progress.HasSwitched && !row.IsReadOnly())
            {
                RestoreCopies.Record(draft, row);
            }
        }

        draft.Enter(Step.Installing, RestoreFacts.Swaps);
    }

    private static void Load(RestoreDraft draft)
    {
        if (!draft.Rows.Exists(row => row.Progress.LoadsDump))
        {
            Succeed(draft);
            return;
        }

        RestoreServices.StartLoaders(draft);
        draft.Enter(Step.Loading, row => row.Progress.LoadsDump);
    }

    private static void Succeed(RestoreDraft draft)
    {
        Decide(draft, Outcome.Succeeded, "");
        foreach (var row in draft.Rows)
        {
            if (row.Swaps() && draft.View.Find<VolumeRestore>(row.Progress.UndoesId) is { } undone)
            {
                draft.Edit(undone).Progress.AsidePath = "";
            }

            if (WalHistories.StreamOf(draft.View, row) is { } stream)
            {
                WalHistories.Switch(draft.View, draft.Edit(stream), row, draft.Now);
            }

            AddRecoveryNote(draft, ReplayFaults.CostOf(row));
        }

        RestorePins.Keep(draft, draft.Plan.Pins);
        RestoredMigrations.Mark(draft);
        UpgradeSwitch.Apply(draft);
        Start(draft);
    }

    internal static void Fail(RestoreDraft draft, Outcome outcome, string error)
    {
        Decide(draft, outcome, error);
        if (draft.Step < Step.Installing && !draft.Rows[0].Progress.HasSwitched)
        {
            Start(draft);
            return;
        }

        foreach (var row in draft.Rows)
        {
            row.Progress.Identity = RestoreCopies.RevertedIdentityOf(draft.View, row);
        }

        RestoreClaims.Lock(draft);
        draft.Enter(Step.Reverting, RestoreFacts.Swaps);
    }

    private static void AddRecoveryNote(RestoreDraft draft, string? note)
    {
        if (note is not null && draft.View.Find<Recovery>(Recovery.RowId) is { } recovery)
        {
            draft.Edit(recovery).Notes.Add(note);
        }
    }

    private static void Decide(RestoreDraft draft, Outcome outcome, string error)
    {
        foreach (var row in draft.Rows)
        {
            row.Progress.Outcome = outcome;
            row.Error = error;
        }
    }

    private static void AwaitRevert(RestoreDraft draft)
    {
        var open = draft.Rows.FindAll(row => !row.Progress.IsStepDone);
        foreach (var row in open.Where(row => TaskFacts.IsDown(draft.View.Find<Node>(row.TargetNodeId))))
        {
            row.Progress.RevertError = $"node {row.TargetNodeName} is down";
        }

        // The former content of a volume that was to change its node has not been touched.
        if (open.TrueForAll(row => row.ChangesNode() && row.Progress.RevertError.Length > 0))
        {
            RestoreClaims.SwitchBack(draft);
            Start(draft);
        }
    }

    private static void Start(RestoreDraft draft)
    {
        RestoreClaims.Unlock(draft, Phase.Starting);
        RestorePins.MoveAfterFailure(draft);
        RestoreServices.Start(draft);
        draft.Enter(Step.Starting);
    }

    private static void AwaitStart(RestoreDraft draft, RestoreWait? wait)
    {
        if (wait is { HasFailed: false })
        {
            draft.Rows[0].Note = wait.Text;
            return;
        }

        Finish(draft, wait?.Text ?? "");
    }

    private static void Finish(RestoreDraft draft, string startError)
    {
        draft.Plan.StartError = startError;
        RestoreClaims.Unlock(draft, Phase.Done);
        draft.Enter(Step.Finishing, row => row.Progress.Source != Source.None);
    }

    private static void End(RestoreDraft draft)
    {
        var hasFailed = draft.Outcome == Outcome.Failed;
        var hasSucceeded = draft.HasSucceeded;
        foreach (var row in draft.Rows)
        {
            var isInDoubt = !hasSucceeded && row.Swaps() && row.Progress.Content != RestoreContent.Former;
            var lacksData = hasFailed && (row.ReplacesUnfinished || row.IsRecovery);
            row.Stage = isInDoubt || lacksData ? Stage.Failed : Stage.Done;
            row.Progress.Step = Step.Ended;
            row.Progress.EndedAt = draft.Now.ToTimestamp();
            RestoreCopies.ListSetAside(draft, row);
        }

        UpgradeSwitch.RequestBackups(draft);

        // A recovery tries again, unless its dump does not load.
        if (hasFailed && draft.Rows[0] is { IsRecovery: true, IsLoadStarted: false } retried)
        {
            retried.Stage = Stage.Waiting;
            retried.Progress = null;
            retried.Plan = null;
        }
    }
}
