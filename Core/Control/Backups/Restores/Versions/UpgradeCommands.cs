using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>What the node of an upgrade is asked. Pure.</summary>
internal static class UpgradeCommands
{
    public static RestoreCommand InspectionOf(SwarmTask task) => new()
    {
        Verb = Verb.InspectServer,
        Upgrade = new UpgradeCommand
        {
            Plan = new DatabaseUpgrade { TaskId = task.Id },
            Task = task,
            Script = ScriptOf(new ServiceSpec { Annotations = task.ServiceAnnotations, Task = task.Spec }, dump: null),
        },
    };

    /// <summary>The first row's command writes beside all volumes, so it prepares last and installs first.</summary>
    public static RestoreCommand? DueFor(StoreView view, VolumeRestore row)
    {
        var rows = RestoreFacts.GroupOf(view, row);
        var installs = row.Progress.Step == Step.Installing;
        var command = RestoreCommands.Of(view, row, installs ? Verb.Install : Verb.PrepareUpgrade);
        if (row.Plan is null)
        {
            return installs && !rows[0].Progress.IsStepDone ? null : command;
        }

        var awaitsOthers = !installs && rows.Skip(1).Any(other => !other.Progress.IsStepDone);
        if (awaitsOthers || view.Find<Service>(row.Plan.Upgrade.ServiceId) is not { PendingDelete: false } service)
        {
            return null;
        }

        command.Upgrade = Of(view, row, service);
        command.Upgrade.Places.AddRange(rows.Select(other => RestoreCommands.Of(view, other, command.Verb)));
        return command;
    }

    /// <summary>Takes what only the node can know from its reply.</summary>
    public static void Complete(DatabaseUpgrade? upgrade, RestoreReply reply)
    {
        if (upgrade is not null && reply.Upgrade is { Former: not null, Next: not null } found)
        {
            upgrade.Next.Major = found.Next.Major;
            upgrade.Next.MountTarget = found.Next.MountTarget;
            upgrade.Next.ImageId = found.Next.ImageId;
            upgrade.Former.ImageId = found.Former.ImageId;
            upgrade.NextData = found.NextData;
        }
    }

    private static string ScriptOf(ServiceSpec spec, DumpContents? dump) => DumpPreset.ReadScript("upgrade-files")
        + DumpPreset.Postgres.ScriptFor(spec, dump)
        + DumpPreset.ReadScript("upgrade-server");

    private static UpgradeCommand Of(StoreView view, VolumeRestore row, Service service)
    {
        var upgrade = row.Plan.Upgrade;
        var next = service.Spec.Clone();
        ServerVersions.Apply(view, next, upgrade);
        var dump = new DumpContents { ServerVersion = $"{upgrade.Former.Major}" };
        dump.Extensions.AddRange(upgrade.Facts.Extensions);
        return new UpgradeCommand(IsolatedServers.CommandOf(view, row, service, upgrade.Slot))
        {
            Plan = upgrade,
            Next = next.Task.Container,
            Script = ScriptOf(service.Spec, dump),
            ClosingLine = DumpPreset.Postgres.ClosingLine,
        };
    }
}
