using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Makes the new version's files beside the volumes of a server. No client can reach either server meanwhile, and
/// each attempt begins anew (BAK-70).
/// </summary>
/// <param name="upgrade">The manager's command.</param>
/// <param name="places">By volume or bound path.</param>
/// <param name="servers">Runs the servers.</param>
/// <param name="commands">Loads the dump.</param>
/// <param name="disks">The node's disks.</param>
internal sealed class DataConversion(
    UpgradeCommand upgrade,
    Dictionary<string, DiskPlace> places,
    ServerContainers servers,
    TaskCommands commands,
    DiskBudget disks)
{
    // The dump, and the loaded data.
    private const int Copies = 2;

    private readonly DatabaseUpgrade _plan = upgrade.Plan;
    private readonly DiskPlace _first = places[upgrade.Places[0].Volume];

    /// <summary>While the old server still runs, starts an empty new one with its settings.</summary>
    public async Task RehearseAsync(Inspection running, CancellationToken cancellationToken)
    {
        var needed = running.Facts.SizeBytes * Copies;
        await disks.MakeRoomAsync(_first.AsideContent, DiskUse.Restore, needed, cancellationToken);
        disks.Require(_first.AsideContent, DiskUse.Restore, needed);
        await BuildAsync(running, dump: null, cancellationToken);
    }

    /// <summary>Once the old server has stopped, dumps its data and loads that into the new one.</summary>
    public async Task ConvertAsync(CancellationToken cancellationToken)
    {
        foreach (var place in places.Values)
        {
            await place.RequireUnusedAsync(cancellationToken);
        }

        var directory = Directory.CreateDirectory(_first.DownloadDirectory).FullName;
        var options = new FileStreamOptions
        {
            Mode = FileMode.Create,
            Access = FileAccess.ReadWrite,
            Options = FileOptions.DeleteOnClose,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        await using var dump = new FileStream(Path.Combine(directory, BackupNames.DumpFile), options);
        using var claim = await disks.ClaimAsync(directory, DiskUse.Restore, _plan.Facts.SizeBytes, cancellationToken);
        await claim.WatchAsync(RunAsync, cancellationToken);
        foreach (var place in places.Values)
        {
            using var disk = VolumeFiles.OpenDirectory(place.AsideContent);
            await VolumeFiles.SyncAsync(disk);
        }

        async Task RunAsync(CancellationToken stop) => await BuildAsync(await DumpAsync(dump, stop), dump, stop);
    }

    private DiskPlace? PlaceOf(Mount? mount) => places.GetValueOrDefault(LocalMounts.Normalize(mount?.Source ?? ""));

    private bool IsData(Mount? mount) => PlaceOf(mount) is not null;

    private Task RunServerAsync(
        ContainerSpec spec,
        ServerVersion version,
        Func<IsolatedContainer, Task> work,
        CancellationToken cancellationToken) =>
        servers.RunAsync(upgrade, spec, version.ImageId, $"PostgreSQL {version.Major}", work, cancellationToken);

    private async Task<Inspection> DumpAsync(Stream file, CancellationToken cancellationToken)
    {
        Inspection? inspection = null;
        var spec = await servers.ExpandAsync(upgrade, upgrade.Task.Spec.Container, cancellationToken);
        var data = Path.GetRelativePath(_plan.Former.MountTarget, _plan.Facts.Data);
        if (!File.Exists(Path.Join(_first.Content, data, "PG_VERSION")))
        {
            // The image would make an empty database, whose dump loads without an error.
            throw new BackupException($"{upgrade.Places[0].Volume} no longer has the database; is its disk mounted?");
        }

        UpgradeLayout.Isolate(spec, IsData, _plan.Facts.Outputs);
        await RunServerAsync(spec, _plan.Former, WorkAsync, cancellationToken);
        return inspection!;

        async Task WorkAsync(IsolatedContainer container)
        {
            var script = new ServerScript(upgrade.Script, spec, container.Shell);
            inspection = await script.InspectAsync(cancellationToken);
            var facts = inspection.Facts;
            if (!facts.Directories.Equals(_plan.Facts.Directories) || facts.Outputs.Except(_plan.Facts.Outputs).Any())
            {
                throw new BackupException("the server's directories have changed since the upgrade began; try again");
            }

            await script.DumpAsync(file, cancellationToken);
        }
    }

    private async Task BuildAsync(Inspection former, Stream? dump, CancellationToken cancellationToken)
    {
        var old = await servers.ExpandAsync(upgrade, upgrade.Task.Spec.Container, cancellationToken);
        foreach (var mount in old.Mounts.Where(IsData))
        {
            await StageAsync(old, mount, isFinal: dump is not null, cancellationToken);
        }

        var spec = await SpecOfNextAsync(old, cancellationToken);
        await RunServerAsync(spec, _plan.Next, WorkAsync, cancellationToken);

        async Task WorkAsync(IsolatedContainer container)
        {
            var script = new ServerScript(upgrade.Script, spec, container.Shell);
            await script.RunAsync("ready", cancellationToken);
            await ConfigureAsync(container, spec, former, cancellationToken);
            if (dump is null)
            {
                return;
            }

            dump.Position = 0;
            var load = new BackupCommand { Command = script.CommandFor("load"), ClosingLine = upgrade.ClosingLine };
            var process = await container.Shell.StartAsync(null, load.Command, hasInput: true, cancellationToken);
            await commands.PassAsync(process, load, (read, stop) => read(dump, stop), cancellationToken);

            // A load edits pg_hba.conf and postgresql.auto.conf.
            await ConfigureAsync(container, spec, former, cancellationToken);
            await script.RunAsync("analyze", cancellationToken);
        }
    }

    // Leaves beside a volume its files without the server's directories.
    private async Task StageAsync(ContainerSpec old, Mount mount, bool isFinal, CancellationToken cancellationToken)
    {
        var place = PlaceOf(mount)!;
        var root = LocalMounts.Normalize(mount.Target);
        var own = _plan.Facts.Directories.Where(path => mount.Equals(DatabaseSpecs.HolderOf(old.Mounts, path)));
        var layout = new DumpLayout { Directories = { own.Select(path => path[root.Length..].TrimStart('/')) } };
        var isWhole = layout.Directories.Contains("");
        if (!isWhole)
        {
            var staging = new DumpStaging(disks, DiskUse.Restore);
            await staging.CopyAsync(place.Content, place.AsideContent, layout, isFinal, cancellationToken);
        }

        DataDirectories.Remove(place.AsideContent, layout);
        DirectoryOwnership.Apply(place.AsideContent, DirectoryOwnership.Of(place.Content));
        if (place == _first && isWhole && _plan.NextData != LocalMounts.Normalize(_plan.Next.MountTarget))
        {
            // It is no data directory any more, and the new image's user may have another number.
            var mode = File.GetUnixFileMode(place.AsideContent);
            File.SetUnixFileMode(place.AsideContent, mode | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute);
        }

        var observed = new ObservedSource();
        BindLineage.Add(observed, place.Content);
        if (observed.Lineage.Length > 0)
        {
            BindLineage.Set(place.AsideContent, observed.Lineage);
        }
    }

    private async Task<ContainerSpec> SpecOfNextAsync(ContainerSpec old, CancellationToken cancellationToken)
    {
        var spec = await servers.ExpandAsync(upgrade, upgrade.Next, cancellationToken);
        var outputs = _plan.Facts.Outputs.Where(path => !IsData(DatabaseSpecs.HolderOf(old.Mounts, path)));
        UpgradeLayout.Isolate(spec, IsData, outputs);
        foreach (var mount in spec.Mounts.Where(IsData))
        {
            mount.Source = PlaceOf(mount)!.Aside;
            mount.Type = Mount.Types.Type.Bind;
            mount.VolumeOptions = null;
            mount.BindOptions = null;
        }

        var former = old.Mounts.First(mount => PlaceOf(mount) == _first);
        spec.Mounts.Add(new Mount(former) { Target = UpgradeLayout.FormerRoot + former.Target, Readonly = true });
        return spec;
    }

    private async Task ConfigureAsync(
        IsolatedContainer container, ContainerSpec spec, Inspection former, CancellationToken cancellationToken)
    {
        await new ServerScript(upgrade.Script, spec, container.RootShell)
            .CarryAsync(UpgradeLayout.FormerRoot + _plan.Facts.Data, _plan.NextData, cancellationToken);
        await container.StopAsync();
        await container.StartAsync();
        var next = await new ServerScript(upgrade.Script, spec, container.Shell).InspectAsync(cancellationToken);
        if (next.Facts.Data != _plan.NextData || next.Facts.Major != _plan.Next.Major)
        {
            throw new BackupException(
                $"the new image runs version {next.Facts.Major} on {next.Facts.Data}, and not on {_plan.NextData}");
        }

        if (former.Settings.Except(next.Settings).Select(setting => setting.Name).FirstOrDefault() is { } lost)
        {
            throw new BackupException(
                $"the new server would not have the old one's {lost}; mount no file inside {_plan.Facts.Data}, "
                + "and name the files there by relative paths");
        }
    }
}
