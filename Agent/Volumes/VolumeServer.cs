using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using Verb = SwarmOrleans.Contracts.VolumeCommand.Types.Verb;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The agent's side of the volume protocol. It checks again what the manager has checked, because containers start without the swarm too.</summary>
internal sealed class VolumeServer(IEngineVolumes engine, DiskBudget disks, TimeProvider time)
{
    private static readonly TimeSpan SyncInterval = TimeSpan.FromMilliseconds(500);

    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var command = await stream.ReceiveAsync<VolumeCommand>(cancellationToken);
        switch (command.Verb, command.Volumes.Where(LocalMounts.IsVolumeName).ToList())
        {
            case (Verb.Inspect, var names):
                await stream.SendAsync(await InspectAsync(names, command, cancellationToken), cancellationToken);
                break;
            case (Verb.Export, [var name]):
                await ExportAsync(name, command.Force, stream, cancellationToken);
                break;
            case (Verb.Remove, [var name]):
                await engine.RemoveAsync(name, cancellationToken);
                await stream.SendAsync(new Empty(), cancellationToken);
                break;
            case (Verb.Supersede, [var name]) when command.Identity is { } mark:
                await SupersedeAsync(name, mark, cancellationToken);
                await stream.SendAsync(new Empty(), cancellationToken);
                break;
            default:
                throw new NodeStreamException($"invalid volume command {command.Verb}");
        }
    }

    private async Task<NodeVolumes> InspectAsync(
        List<string> names, VolumeCommand command, CancellationToken cancellationToken)
    {
        var (root, userMapping) = await engine.DescribeAsync(cancellationToken);
        if (command.NeededBytes > 0)
        {
            await disks.MakeRoomAsync(root, DiskUse.Move, command.NeededBytes, cancellationToken);
        }

        var node = new NodeVolumes { UserMapping = userMapping, FreeBytes = disks.UnclaimedBytes(root) };
        node.Problem = !Directory.Exists(root) ? $"swarmd cannot access {root}; run it as root, and in a container with -v {root}:{root}"
            : await GnuTar.IsInstalledAsync(cancellationToken) ? ""
            : "GNU tar is not installed";
        foreach (var name in names)
        {
            if (await FindAsync(name, cancellationToken) is { } volume)
            {
                node.Volumes.Add(volume);
                volume.Containers.AddRange((await engine.UsersAsync(name, cancellationToken)).Where(u => u.IsRunning && !u.IsTask).Select(u => u.Name));
                var measures = command.Measure && volume.Problem.Length == 0;
                if (measures && await VolumeFiles.MeasureAsync(volume.Mountpoint, cancellationToken) is { } size)
                {
                    volume.SizeBytes = size;
                }
            }
        }

        return node;
    }

    private async Task ExportAsync(string name, bool isLive, NodeStream stream, CancellationToken cancellationToken)
    {
        var begin = time.GetUtcNow();
        var volume = await FindCopyableAsync(name, cancellationToken) ?? throw new NodeStreamException($"volume {name} does not exist");
        await (isLive ? Task.CompletedTask : RequireUnusedAsync(name, cancellationToken));
        await stream.SendAsync(volume, cancellationToken);
        var summary = await GnuTar.SendAsync(volume.Mountpoint, isLive, stream, cancellationToken);
        if (!isLive && await engine.WasMountedSinceAsync(name, begin, cancellationToken))
        {
            throw new NodeStreamException($"a container mounted volume {name} during the copy");
        }

        await (isLive ? Task.CompletedTask : RequireUnusedAsync(name, cancellationToken));
        await stream.SendAsync(summary, cancellationToken);
    }

    private async Task SupersedeAsync(string name, CopyIdentity mark, CancellationToken cancellationToken)
    {
        if (await FindCopyableAsync(name, cancellationToken) is not { } volume)
        {
            return;
        }

        try
        {
            IdentityFiles.Change(
                Path.GetDirectoryName(volume.Mountpoint)!,
                present => present?.Id == mark.Id
                    ? new CopyIdentity(present) { SupersededVersion = mark.SupersededVersion }
                    : null);
        }
        catch (IOException)
        {
            // A full disk is a reason to move. The managers repeat the mark after every report, and failures are
            // logged then.
        }
    }

    // Syncing meanwhile keeps the disk busy, so that little is left for the final sync.
    public async Task<ArchiveSummary> ExtractAsync(
        string staged, long neededBytes, NodeStream stream, CancellationToken cancellationToken)
    {
        using var claim = await disks.ClaimAsync(staged, DiskUse.Move, neededBytes, cancellationToken);

        // Each descriptor is told of a write error once, so only the final sync uses the first.
        using var final = VolumeFiles.OpenDirectory(staged);
        using var interim = VolumeFiles.OpenDirectory(staged);
        var extraction = GnuTar.ReceiveAsync(staged, claim, stream, cancellationToken);
        while (!await Task.WhenAny(extraction).WithinAsync(SyncInterval, time, CancellationToken.None))
        {
            await Task.WhenAny(VolumeFiles.SyncAsync(interim));
        }

        var summary = await extraction;
        await VolumeFiles.SyncAsync(final);
        return summary;
    }

    private async Task<NodeVolume?> FindAsync(string name, CancellationToken cancellationToken)
    {
        var volume = await engine.FindAsync(name, cancellationToken);
        if (volume is { Problem.Length: 0 })
        {
            volume.Problem = Directory.Exists(volume.Mountpoint) ? "" : $"swarmd cannot access {volume.Mountpoint}";
            volume.HasData = volume.Problem.Length == 0 && VolumeFiles.HasData(volume.Mountpoint);
        }

        return volume;
    }

    public async Task<NodeVolume?> FindCopyableAsync(string name, CancellationToken cancellationToken) =>
        await FindAsync(name, cancellationToken) is var volume && volume is { Problem.Length: > 0 } ? throw new NodeStreamException(volume.Problem) : volume;

    public async Task<NodeVolume?> FindReplaceableAsync(
        string name, bool overwrite, CancellationToken cancellationToken) =>
        await FindCopyableAsync(name, cancellationToken) is var volume && volume is { HasData: true } && !overwrite
            ? throw new NodeStreamException($"volume {name} is not empty; use --force to replace its data")
            : volume;

    // A task that a manager has marked as ended may still be stopping.
    public async Task RequireUnusedAsync(string name, CancellationToken cancellationToken)
    {
        if ((await engine.UsersAsync(name, cancellationToken)).FirstOrDefault(u => u.IsRunning) is { } user)
        {
            throw new NodeStreamException($"volume {name} is in use by container {user.Name}", isTransient: user.IsTask);
        }
    }
}
