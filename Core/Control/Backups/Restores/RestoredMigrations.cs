using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using AffectedService = SwarmOrleans.Contracts.RestorePlan.Types.AffectedService;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a restore does to the marks of its project's migrations. Pure.</summary>
internal static class RestoredMigrations
{
    /// <summary>The time that the content in place is from, as far as migrations are concerned.</summary>
    public static Timestamp? DataTimeOf(RestoreDraft draft) => MigrationsOf(draft)
        .Where(pair => UndoneMigrations.IsDue(draft.View, pair.Service))
        .Select(pair => pair.Service.UndoneMigration.DataTime)
        .Append(draft.Now.ToTimestamp())
        .MinBy(time => time?.Seconds ?? long.MinValue);

    /// <summary>Marks those that a successful restore has undone, and unmarks those that it has brought back.</summary>
    public static void Mark(RestoreDraft draft)
    {
        foreach (var (entry, stored) in MigrationsOf(draft))
        {
            var dataTime = RestoreScope.DataTimeOf(draft.View, draft.Rows, stored, draft.Now);
            var earlier = UndoneMigrations.MarkOf(draft.View, stored);
            if (entry.IsUndone)
            {
                dataTime = UndoneMigrations.RanAfter(draft.View, stored, dataTime) ? dataTime : earlier?.DataTime;
                draft.Edit(stored).UndoneMigration = new UndoneMigration
                {
                    DataTime = dataTime,
                    RestoredAt = draft.Now.ToTimestamp(),
                    IsHeld = earlier?.IsHeld == true && !entry.RunsAgain,
                };
                if (!entry.RunsAgain)
                {
                    draft.Plan.NextSteps.Add(UndoneMigrations.ChoicesOf(draft.View, stored, dataTime));
                }
            }
            else if (earlier is { IsHeld: false } && dataTime is not null && !draft.Rows[0].IsRecovery)
            {
                draft.Edit(stored).UndoneMigration = null;
            }
        }
    }

    private static IEnumerable<(AffectedService Entry, Service Service)> MigrationsOf(RestoreDraft draft) =>
        from entry in draft.Plan.Services
        let service = draft.View.Find<Service>(entry.Id)
        where entry.IsMigration && service is not null
        select (entry, service);
}
