using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Daemon.Migrating;
using SwarmOrleans.Restic;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Silo.Restoring;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>Restores the cluster state and the images into a state directory, for swarmd's next start.</summary>
internal sealed class RecoveryStaging(
    RecoverOptions options, IRepositories repositories, TextWriter output, TimeProvider time)
{
    private const string LeaveAdvice =
        "to replace it, run \"systemctl stop swarmd\" and \"swarmd leave --force\" first, which deletes its state";

    private readonly string _directory = options.StateDirectory;
    private readonly string _staged = Path.Combine(options.StateDirectory, RestoredCluster.Folder);

    /// <summary>The manager that is staged in the state directory, or else the node that it belongs to.</summary>
    public PeerIdentity? FindIdentity() => StateDirectory.PeerIn(_staged) ?? StateDirectory.PeerIn(_directory);

    /// <summary>Stages the recovery, unless an interrupted run has.</summary>
    public async Task<RecoveryMarker> RunAsync(CancellationToken cancellationToken)
    {
        if (RecoveryMarker.Load(_directory) is { } marker && FindIdentity()?.NodeId == marker.NodeId)
        {
            await ResumeAsync(marker, cancellationToken);
            return marker;
        }

        using var state = OpenEmpty();
        var repository = repositories.Open(options.Access, BackupNames.State, options.Password);
        var backups = await StateBackups.ListAsync(repository, options, cancellationToken);
        var snapshotTime = RecoverySummary.TimeOf(backups.Chosen.Time.ToDateTimeOffset());
        await output.WriteLineAsync($"Reading the cluster state of {snapshotTime}...");
        await using var backup = await backups.ReadAsync(cancellationToken);
        return await StageAsync(state, backups, backup, cancellationToken);
    }

    private static async Task RequireWireGuardAsync(StoreView view)
    {
        var isNeeded = TrafficRules.IsInUse(view) && TrafficRules.NodesOf(view).Count > 1;
        if (isNeeded && !await OverlayNetworking.HasWireGuardAsync())
        {
            throw new IOException($"{TrafficRules.Refusal}, and this machine lacks WireGuard; {TrafficRules.Install}");
        }
    }

    private async Task ResumeAsync(RecoveryMarker marker, CancellationToken cancellationToken)
    {
        if (marker.Arguments != options.Arguments)
        {
            throw new IOException(
                $"{_directory} has an unfinished recovery with other arguments ({marker.Arguments}); "
                + "repeat that command, or stop swarmd and delete the directory");
        }

        // Once it has started, this manager itself may answer at an old address.
        if (marker.Rehearsed is null && StateDirectory.PeerIn(_directory) is null)
        {
            await RequireSilenceAsync(marker.OldManagerAddresses, cancellationToken);
        }

        await output.WriteLineAsync("Resuming an interrupted recovery.");
    }

    private StateDirectory OpenEmpty()
    {
        StateDirectory state;
        try
        {
            state = StateDirectory.Open(_directory);
        }
        catch (IOException e) when (e.InnerException is IOException && FindIdentity() is not null)
        {
            throw new IOException($"{_directory} belongs to a running node; {LeaveAdvice}", e);
        }

        try
        {
            state.RollBackBootstrap();
            if (state.HasIdentity)
            {
                throw new IOException($"{_directory} already belongs to a node of a cluster; {LeaveAdvice}");
            }

            if (Directory.Exists(_staged))
            {
                throw new IOException(
                    $"{_directory} already has a restored cluster; start swarmd with it, or delete the directory");
            }

            return state;
        }
        catch
        {
            state.Dispose();
            throw;
        }
    }

    private async Task<RecoveryMarker> StageAsync(
        StateDirectory state, StateBackups backups, SwarmStore backup, CancellationToken cancellationToken)
    {
        var view = backup.Current;
        var snapshot = backups.Chosen;
        var recovered = backups.Recover(view, time.GetUtcNow());
        var managers = view.All<Manager>().Select(manager => manager.Addr).Order(StringComparer.Ordinal).ToList();
        if (recovered.Rehearsal is null)
        {
            await RequireSilenceAsync(managers, cancellationToken);
            await RequireWireGuardAsync(view);
        }

        await using var store = SeededStore.Create(recovered.Objects(), view.Version, backup.Keyring);
        var incomplete = await RestoreImagesAsync(state, view, backups, cancellationToken);
        var seeded = store.Current;
        var cluster = seeded.Cluster ?? throw new InvalidDataException("the backup has no cluster");
        var address = Addresses.Advertised(options.Advertise ?? IPEndPoint.Parse(NodeCommand.DefaultListenAddress));
        var outlook = await new RecoveryLosses(store, repositories, time).ReadAsync(cancellationToken);
        var marker = new RecoveryMarker
        {
            Arguments = options.Arguments,
            NodeId = RandomIdSource.Secure.NewId(),
            Address = address.ToString(),
            ClusterId = cluster.Id,
            BackupTime = snapshot.Time.ToDateTimeOffset(),
            Counts = RecoverySummary.CountsOf(seeded),
            RetiredNodes = [.. recovered.RetiredNodes.Select(NameOf).Order(StringComparer.Ordinal)],
            OldManagerAddresses = managers,
            Workers = seeded.Count<Node>(),
            Rehearsed = recovered.Rehearsal?.Services.Select(RehearsalScope.NameOf).ToList(),
            ManagerToken = cluster.RootCa.JoinTokens.Manager,
            WorkerToken = cluster.RootCa.JoinTokens.Worker,
            UnlockKey = ClusterLocking.UnlockKeyOf(cluster)?.Text,
            BindMounts = [.. recovered.BindMounts.Order(StringComparer.Ordinal)],
            UnreadableIds = backups.UnreadableIds,
            Losses = outlook.Losses,
            IncompleteImages = [.. incomplete.Select(NameOf)],
        };
        marker.Save(_directory);
        StoreAddress(state, address);
        await RestoredCluster.StageAsync(
            _directory, address, store, marker.NodeId, time.GetUtcNow(), cancellationToken);
        return marker;
    }

    private async Task<List<StoredImage>> RestoreImagesAsync(
        StateDirectory state, StoreView view, StateBackups backups, CancellationToken cancellationToken)
    {
        var images = view.All<StoredImage>().ToList();
        if (images.Count == 0)
        {
            return [];
        }

        await output.WriteLineAsync("Restoring the images...");
        var repository = repositories.Open(options.Access, BackupNames.Images, options.Password);
        return await new ImageRecovery(repository, state.ImageDirectory, output)
            .RunAsync(images, backups.Chosen, backups.Series, cancellationToken);
    }

    // As after a migration, the stored addresses replace the defaults of swarmd's flags.
    private void StoreAddress(StateDirectory state, IPEndPoint address)
    {
        File.Delete(state.ManagersFile);
        File.Delete(StateDirectory.MigratedFileOf(_directory));
        if (options.Advertise is not null)
        {
            var any = address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
            new MigratedNode(new IPEndPoint(any, address.Port).ToString(), address.ToString(), "").Save(_directory);
        }
    }

    private async Task RequireSilenceAsync(IReadOnlyList<string> managers, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(managers.Select(
            address => Ports.AcceptsAsync(Addresses.Parse("manager address", address), time, cancellationToken)));
        cancellationToken.ThrowIfCancellationRequested();
        var answering = managers.Where((_, index) => answers[index]).ToList();
        if (answering.Count > 0)
        {
            throw new IOException(
                $"an old manager still answers at {string.Join(", ", answering)}; stop it first, or keep its newer "
                + "state with \"swarmd --force-new-cluster\" there; to test the backups, use --rehearse");
        }
    }

    public static string NameOf(Node node) => node.Description?.Hostname is { Length: > 0 } name ? name : node.Id;

    private static string NameOf(StoredImage image) =>
        image.Tags.Count > 0 ? $"{image.Name}:{image.Tags[0]}" : $"{image.Name}@{image.Digest}";
}
