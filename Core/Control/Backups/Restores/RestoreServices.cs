using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using AffectedService = SwarmOrleans.Contracts.RestorePlan.Types.AffectedService;

namespace SwarmOrleans.Control.Backups;

/// <summary>Stops the services that a restore affects, and starts those that ran before. Pure.</summary>
internal static class RestoreServices
{
    public static void Stop(RestoreDraft draft)
    {
        draft.Plan.Services.AddRange(RestoreScope.Of(draft.View, draft.Rows, draft.Now));
        foreach (var (entry, service) in ServicesOf(draft).Where(pair => pair.Entry.IsHeld))
        {
            var isUnfinished = entry.IsMigration && UndoneMigrations.IsUnfinished(draft.View, service);
            service.RestoreHold = draft.Rows[0].Id;
            if (service.IsJob())
            {
                StopJob(draft, service, isUnfinished);
            }
            else if (entry.WasRunning || isUnfinished)
            {
                Stop(entry, service);
                service.Command.AwaitsRelease |= isUnfinished;
            }
        }
    }

    public static void StartLoaders(RestoreDraft draft)
    {
        foreach (var (entry, service) in ServicesOf(draft).Where(pair => pair.Entry.IsLoader))
        {
            GiveUpLostTasks(draft, service);
            StartOrder.StartNow(service);
            entry.CommandSequence = service.Command.Sequence;
        }
    }

    public static void Start(RestoreDraft draft)
    {
        // A restore whose download has failed has not listed its services yet.
        var moved = RestorePins.KeptAfterFailure(draft).Select(pin => pin.ServiceId).ToHashSet();
        if (moved.Count > 0 && draft.Plan.Services.Count == 0)
        {
            draft.Plan.Services.AddRange(
                RestoreScope.Of(draft.View, draft.Rows, draft.Now).Where(entry => moved.Contains(entry.Id)));
        }

        var starting = new List<Service>();
        foreach (var (entry, service) in ServicesOf(draft))
        {
            service.RestoreHold = "";
            if ((service.Command?.Sequence ?? 0) != entry.CommandSequence)
            {
                continue;
            }

            var awaitsRelease = draft.HasSucceeded ? entry.StaysStopped : service.Command?.AwaitsRelease == true;
            if ((entry.WasRunning && !awaitsRelease) || (entry.RunsAgain && draft.HasSucceeded))
            {
                starting.Add(service);
            }
            else if (entry.WasRunning || entry.IsLoader)
            {
                Stop(entry, service);
                service.Command!.AwaitsRelease = entry.WasRunning;
            }
        }

        StartInOrder(draft, starting, moved);
    }

    /// <summary>False after a failure that leaves the data on a dead node.</summary>
    public static bool HaveData(RestoreDraft draft) =>
        draft.HasSucceeded || draft.Rows.TrueForAll(row => draft.View.IsConnected(row.HomeNodeId()));

    private static void StartInOrder(RestoreDraft draft, List<Service> starting, HashSet<string> moved)
    {
        // Migrations connect the others, but nothing waits for one that does not run.
        var all = ServicesOf(draft).Where(pair => pair.Entry.IsMigration).Select(pair => pair.Service).ToList();
        var migrations = all.FindAll(service => !starting.Contains(service));
        var names = migrations.Select(s => s.Spec.Annotations.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        var order = new StartOrder(starting.Concat(migrations));
        var hasMoved = draft.HasSucceeded && draft.Rows.Exists(RestoreFacts.ChangesNode);
        foreach (var service in starting.Where(NeedsCommand))
        {
            if (hasMoved || moved.Contains(service.Id))
            {
                GiveUpLostTasks(draft, service);
            }

            order.Request(service);
            if (service.PendingStart is not { } start)
            {
                continue;
            }

            var awaited = start.Dependencies.Where(dependency => !names.Contains(dependency.Service)).ToList();
            start.Dependencies.Clear();
            start.Dependencies.AddRange(awaited);
            if (service.DependencyWait is not null || (!HaveData(draft) && !moved.Contains(service.Id)))
            {
                StartOrder.StartNow(service);
            }
        }

        // The others get their tasks back when their volumes are unlocked.
        bool NeedsCommand(Service service) =>
            service.IsStopped() || all.Contains(service) || hasMoved || moved.Contains(service.Id);
    }

    private static void Stop(AffectedService entry, Service service)
    {
        service.PendingStart = null;
        if (!service.IsStopped())
        {
            entry.CommandSequence++;
            service.Command = new ServiceCommand
            {
                Action = ServiceCommand.Types.Action.Stop,
                Sequence = entry.CommandSequence,
            };
        }
    }

    // Jobs take no commands. One that has begun may finish, unless it is a migration.
    private static void StopJob(RestoreDraft draft, Service job, bool isUnfinishedMigration)
    {
        if (isUnfinishedMigration)
        {
            job.UndoneMigration = new UndoneMigration { RestoredAt = draft.Now.ToTimestamp(), IsHeld = true };
        }

        foreach (var task in draft.View.Tasks.OfService(job.Id).Where(task => task.IsWanted() && !task.HasEnded()))
        {
            if (isUnfinishedMigration || task.Observed() < TaskState.Starting)
            {
                draft.Edit(task).DesiredState = TaskState.Shutdown;
            }
        }
    }

    // A start would otherwise wait for them to continue.
    private static void GiveUpLostTasks(RestoreDraft draft, Service service)
    {
        var lost = draft.View.Tasks.OfService(service.Id)
            .Where(task => task.DesiredState < TaskState.Shutdown)
            .Where(task => draft.Rows.Exists(row => row.Progress.IsSourceLost && row.SourceNodeId == task.NodeId));
        foreach (var task in lost)
        {
            draft.Edit(task).DesiredState = TaskState.Shutdown;
        }
    }

    private static IEnumerable<(AffectedService Entry, Service Service)> ServicesOf(RestoreDraft draft) =>
        from entry in draft.Plan.Services
        let service = draft.View.Find<Service>(entry.Id)
        where service is { PendingDelete: false }
        select (entry, draft.Edit(service));
}
