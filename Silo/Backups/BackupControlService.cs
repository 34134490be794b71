using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Off-site backups over gRPC.</summary>
internal sealed class BackupControlService(
    ISwarmStore store,
    BackupWrites writes,
    TargetRepositories repositories,
    BackupVerifier verifier,
    RestorePlanner restores,
    TimeProvider time) : BackupControl.BackupControlBase
{
    private const int StrongPasswordLength = 16;

    public override Task<RunBackupsResponse> EnableBackups(EnableBackupsRequest request, ServerCallContext context) =>
        AnswerAsync(() => EnableAsync(request, context.CancellationToken));

    public override Task<DisableBackupsResponse> DisableBackups(
        DisableBackupsRequest request, ServerCallContext context) =>
        AnswerAsync(
            async () => new DisableBackupsResponse { Url = await writes.DisableAsync(context.CancellationToken) });

    public override Task<ListBackupsResponse> ListBackups(ListBackupsRequest request, ServerCallContext context) =>
        AnswerAsync(async () => BackupListing.Of(await store.ViewAsync(context.CancellationToken), time.GetUtcNow()));

    public override Task<ListSnapshotsResponse> ListSnapshots(
        ListSnapshotsRequest request, ServerCallContext context) =>
        AnswerAsync(() => ListSnapshotsAsync(request.Name, context.CancellationToken));

    public override Task<RunBackupsResponse> RunBackups(RunBackupsRequest request, ServerCallContext context) =>
        AnswerAsync(() => RunAsync(request, context.CancellationToken));

    public override Task<RunBackupsResponse> CheckBackups(CheckBackupsRequest request, ServerCallContext context) =>
        AnswerAsync(async () => new RunBackupsResponse
        {
            Ids = { await writes.RequestChecksAsync(request, context.CancellationToken) },
        });

    public override Task<BackupSnapshot> VerifyBackup(VerifyBackupRequest request, ServerCallContext context) =>
        AnswerAsync(() => verifier.VerifyAsync(request, context.CancellationToken));

    public override Task<VolumeRestore> RestoreFromBackup(
        RestoreFromBackupRequest request, ServerCallContext context) =>
        AnswerAsync(async () => (await restores.StartAsync(request, context.CancellationToken)).Volumes[0]);

    public override Task<VolumeRestore> GetVolumeRestore(GetVolumeRestoreRequest request, ServerCallContext context) =>
        AnswerAsync(() => FindRestoreAsync(request.Id, context.CancellationToken));

    internal static Task<T> AnswerAsync<T>(Func<Task<T>> call) => UseCaseErrors.AnswerAsync(async () =>
    {
        try
        {
            return await call();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw UseCaseException.Precondition(e.Message);
        }
    });

    private async Task<RunBackupsResponse> EnableAsync(
        EnableBackupsRequest request, CancellationToken cancellationToken)
    {
        var target = await writes.CheckAsync(request, cancellationToken);
        var hasBackups = await repositories.AdoptAsync(target, store.Current.Cluster!.Id, cancellationToken);
        if (hasBackups && RetentionGuard.IsInDoubt(store.Current, request))
        {
            await repositories.RequireNoneExpiredAsync(target, time.GetUtcNow(), cancellationToken);
        }

        await writes.EnableAsync(target, cancellationToken);
        var response = await RunAsync(new RunBackupsRequest(), cancellationToken);
        response.Warnings.AddRange(WalSources.WarningsOf(store.Current));
        if (TargetRules.IsDirectory(target.Access))
        {
            response.Warnings.Add(
                $"{target.Access.Url} must be mounted on every manager and every node with a volume, "
                + "from storage that outlives them");
        }

        if (target.Password.Length < StrongPasswordLength)
        {
            response.Warnings.Add(
                $"the password has fewer than {StrongPasswordLength} characters, "
                + "and whoever can read the target can try to guess it");
        }

        return response;
    }

    private async Task<RunBackupsResponse> RunAsync(RunBackupsRequest request, CancellationToken cancellationToken)
    {
        var ids = request.AcceptsDoubtful
            ? await writes.AcceptAsync(request.Names, cancellationToken)
            : await writes.RequestAsync(request.Names, cancellationToken);
        return new RunBackupsResponse { Ids = { ids } };
    }

    private async Task<ListSnapshotsResponse> ListSnapshotsAsync(string name, CancellationToken cancellationToken)
    {
        var target = BackupWrites.TargetIn(await store.ViewAsync(cancellationToken));
        name = BindUnits.PathOr(store.Current, name);
        var repository = BackupUnits.RepositoryOf(name);
        var list = await repositories.ReadAsync(target, repository, cancellationToken);
        var snapshots = SizeDrops.Marked(list.Complete, time.GetUtcNow());
        var response = new ListSnapshotsResponse { UnreadableIds = { list.UnreadableIds } };
        var view = store.Current;
        var streams = view.All<WalStream>().Where(row => BackupNames.RepositoryOf(row.Volume) == repository).ToList();
        if (streams.Count > 0)
        {
            var wal = await repositories.ListAsync(target, BackupNames.WalPrefix + repository, cancellationToken);
            snapshots = snapshots.Concat(wal.Where(s => s.Mode == BackupMode.Base)).OrderBy(s => s.Time);
            response.Ranges.AddRange(streams.SelectMany(row => WalStatus.RangesOf(view, row, time.GetUtcNow())));
        }

        response.Snapshots.AddRange(ContentHistory.Marked(view, LocalMounts.Normalize(name), snapshots));
        return response;
    }

    private async Task<VolumeRestore> FindRestoreAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return view.Find<VolumeRestore>(id) ?? throw UseCaseException.NotFound("restore", id);
    }
}
