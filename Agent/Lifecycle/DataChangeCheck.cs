using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Finds out whether a task with a new image has changed its service's data, before the managers hear of its exit
/// (REL-30). What it must remember is in the task's status.
/// </summary>
internal sealed class DataChangeCheck(SupervisedTask task, TimeProvider time)
{
    // No release is rolled back this late, and a crash loop must not read a large volume for ever.
    private static readonly TimeSpan MaxAge = TimeSpan.FromHours(24);

    // The kernel takes the times of files from a clock that is up to one tick behind.
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(20);

    private DateTimeOffset? _judgedExit;

    /// <summary>Notes the files before the container's first start.</summary>
    public async Task BeforeStartAsync(CancellationToken cancellationToken)
    {
        if (task.Guard is { } guard && task.Assigned().MayUpgradeData && task.Status.DataCheck is null)
        {
            var check = new DataCheck { Since = time.GetUtcNow().ToTimestamp() };
            if (await guard.HashDataAsync(before: null, cancellationToken) is { } files)
            {
                check.Files = files;
            }

            await time.DelayAsync(Tick, cancellationToken);
            task.Status.DataCheck = check;
            task.Status.ReportNotes();
        }
    }

    /// <summary>Compares the files once for each exit of a container that restarts in place.</summary>
    public async Task WhileDownAsync(ContainerObservation container, CancellationToken cancellationToken)
    {
        var isNewExit = container.FinishedAt != default && _judgedExit != container.FinishedAt;
        if (container.State == RunState.Exited && isNewExit)
        {
            await CompareAsync(cancellationToken);
            _judgedExit = container.FinishedAt;
        }
    }

    /// <summary>The task's next report has the verdict.</summary>
    public async Task CompareAsync(CancellationToken cancellationToken)
    {
        if (task.Guard is not { } guard || task.Status.DataCheck is not { Verdict: not Verdict.Changed } check)
        {
            return;
        }

        var since = check.Since.ToDateTimeOffset();
        if (time.GetUtcNow() - since < MaxAge)
        {
            var isSame = check.HasFiles && check.Files == await guard.HashDataAsync(since, cancellationToken);
            task.Status.DataCheck = new DataCheck(check) { Verdict = isSame ? Verdict.Unchanged : Verdict.Changed };
        }
    }
}
