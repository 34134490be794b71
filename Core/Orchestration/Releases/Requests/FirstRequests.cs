using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Fast tasks would replace all good ones before the proxies have reported the first error (REL-14).</summary>
internal static class FirstRequests
{
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(5);

    /// <summary>Whether the update leaves its serving tasks alone for now. It is woken when that ends.</summary>
    public static bool AreAwaited(Workspace work, UpdateConfig config, IEnumerable<UpdateRun.Types.Slot> slots)
    {
        var isJudged = RequestVerdicts.IsOpen(work.Service)
            && work.Service.UpdateStatus?.State == UpdateStatus.Types.UpdateState.Updating;
        if (!isJudged || config.Defaults?.Monitor != true)
        {
            return false;
        }

        if (slots.Min(slot => slot.SettledAt?.ToDateTimeOffset()) + ReportTime is not { } end || end <= work.Now)
        {
            return false;
        }

        work.Wake(end);
        return true;
    }
}
