using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>What agents are asked for continuous backups, without the target and its password. Pure.</summary>
public static class WalCommands
{
    private static readonly string ServerScript =
        DumpPreset.ReadScript("common") + DumpPreset.ReadScript("postgres-login") + DumpPreset.ReadScript("wal-server");

    private static readonly string ReplayScript = DumpPreset.ReadScript("wal-replay");

    /// <summary>An action of wal-server.sh: describe, keep or release.</summary>
    public static WalCommand Script(StoreView view, WalStream row, SwarmTask task, string action)
    {
        var spec = new ServiceSpec { Annotations = task.ServiceAnnotations ?? new Annotations(), Task = task.Spec };
        var data = WalSources.DataMountOf(spec);
        var source = data is null ? "" : LocalMounts.Normalize(LocalMounts.SourceOf(data, task, null) ?? "");

        // A task of an earlier spec may have its data elsewhere. A bound path may be backed up with one above it.
        var isInVolume = source == LocalMounts.Normalize(view.Find<VolumeClaim>(row.ClaimId)?.Volume ?? row.Volume);
        var subpath = isInVolume ? source[row.Volume.Length..] + DumpCommands.SubpathOf(data!) : "";
        var mounts = (task.Spec.Container?.Mounts ?? []).OrderBy(mount => mount.Target.Length).Select(ArgumentOf);
        return new WalCommand
        {
            Verb = Verb.Describe,
            TaskId = task.Id,
            Script = $"set -- {action} {string.Join(' ', mounts)}\nsubpath={DumpPreset.Quote(subpath)}\n"
                + $"former_keep_size={DumpPreset.Quote(row.FormerKeepSize)}\n{ServerScript}",
        };

        string ArgumentOf(Mount mount) =>
            DumpPreset.Quote($"{(isInVolume && mount.Equals(data) ? '+' : '-')}{LocalMounts.Normalize(mount.Target)}");
    }

    /// <summary>A command about a chain's spool.</summary>
    public static WalCommand Spool(StoreView view, WalChain chain, Verb verb) =>
        new() { Verb = verb, ChainId = chain.Id, Sequence = view.Version };

    /// <summary>Adds to a described server what only the managers know.</summary>
    public static void Complete(StoreView view, PostgresServer server, SwarmTask task)
    {
        server.Image = task.Spec.Container?.Image ?? "";
        server.Architecture = WalReceivers.ArchitectureOf(view.Find<Node>(task.NodeId));
    }

    /// <summary>How a server's image is pulled. Its service's login goes only to that service's repository.</summary>
    public static ContainerSpec ImageOf(StoreView view, string service, PostgresServer server)
    {
        var spec = view.FindByName<Service>(service)?.ActiveSpec().Task.Container;
        var present = ImageReference.TryParse(spec?.Image ?? "");
        var wanted = ImageReference.TryParse(server.Image);
        var isSameRepository = present?.Registry == wanted?.Registry && present?.Repository == wanted?.Repository;
        return new ContainerSpec
        {
            Image = server.Image,
            PullOptions = isSameRepository ? spec?.PullOptions : null,
            PullPolicy = spec?.PullPolicy == ContainerSpec.Types.PullPolicy.Never ? spec.PullPolicy : default,
        };
    }

    /// <summary>What a download or a verification of a point in time needs besides its item.</summary>
    public static BackupCommand Replay(StoreView view, string volume, BackupSnapshot point)
    {
        var row = view.Find<WalStream>($"{BackupNames.RepositoryOf(volume)}/{point.Owner}");
        var image = ImageOf(view, row?.Service ?? "", point.Wal.Server);
        var script = $"role={DumpPreset.Quote(point.Wal.Server.Role)}\n{ReplayScript}";
        return new BackupCommand { Command = script, Image = image };
    }
}
