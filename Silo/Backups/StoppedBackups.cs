using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>The mode stop. Tasks stop for a local copy where there is room, and never past a limit (BAK-22).</summary>
internal sealed class StoppedBackups(IBackupAgents agents, VolumeArchives archives, TimeProvider time)
{
    public async Task<BackupReply> RunAsync(
        IReadOnlyList<BackupUnit> job, BackupCommand command, CancellationToken cancellationToken)
    {
        var outage = TimeSpan.Zero;
        var staged = new BackupCommand(command) { Stages = true };
        var reply = await agents.RunStagedAsync(job[0].NodeId, staged, CopyAsync, cancellationToken);
        if (!reply.LacksRoom)
        {
            reply.Pause = outage.ToDuration();
            return reply;
        }

        return await UploadInPlaceAsync(job, command, cancellationToken);

        async Task CopyAsync(Func<CancellationToken, Task> copy, CancellationToken stop) =>
            outage = await StopForAsync(job, copy, BackupLimits.StopLimitOf(job), "the copy", stop);
    }

    // Most of the data is uploaded before the tasks stop, and they do not stop if that fails.
    private async Task<BackupReply> UploadInPlaceAsync(
        IReadOnlyList<BackupUnit> job, BackupCommand command, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var provisional = new BackupCommand(command) { Mode = BackupMode.Live, IsProvisional = true };
        var first = await agents.RunAsync(job[0].NodeId, provisional, cancellationToken);
        if (first.Items.FirstOrDefault(item => item.Error.Length > 0) is { } failed)
        {
            throw new NodeStreamException(failed.Error, first.IsTransient);
        }

        var reply = new BackupReply();
        var outage = await StopForAsync(
            job,
            async stop => reply = await agents.RunAsync(job[0].NodeId, command, stop),
            BackupLimits.StopLimitOf(job, time.GetElapsedTime(began)),
            "no copy could be staged, and the upload",
            cancellationToken);
        reply.Pause = outage.ToDuration();
        foreach (var (item, earlier) in reply.Items.Zip(first.Items))
        {
            item.AddedBytes += earlier.AddedBytes;
        }

        return reply;
    }

    private async Task<TimeSpan> StopForAsync(
        IReadOnlyList<BackupUnit> job,
        Func<CancellationToken, Task> work,
        TimeSpan limit,
        string subject,
        CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        await WhileStoppedAsync(0, cancellationToken);
        return time.GetElapsedTime(began);

        Task WhileStoppedAsync(int stopped, CancellationToken stop)
        {
            if (stopped == job.Count)
            {
                return LoopGroup.RunAsync(stop, work, ExpireAsync);
            }

            var request = new LocalVolumeRequest { Volume = job[stopped].Volume, NodeId = job[stopped].NodeId };
            return archives.RunStoppedAsync(
                VolumeOperation.Types.Type.Backup, request, (_, inner) => WhileStoppedAsync(stopped + 1, inner), stop);
        }

        // It is not transient, because each retry would be another outage.
        async Task ExpireAsync(CancellationToken stop)
        {
            await time.DelayAsync(limit, stop);
            throw new NodeStreamException(
                $"{subject} took longer than the stop limit of {(long)limit.TotalSeconds}s; "
                + $"the label {BackupNames.StopLimitLabel} sets another");
        }
    }
}
