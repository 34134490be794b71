using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What users see of the backups. It has no secret. Pure.</summary>
public static class BackupListing
{
    private const int MaxHolds = 50;

    /// <summary>The target, every unit, and the restores that have not ended.</summary>
    public static ListBackupsResponse Of(StoreView view, DateTimeOffset now)
    {
        var target = view.Find<BackupTarget>(BackupTarget.RowId);
        var recovery = view.Find<Recovery>(Recovery.RowId);
        var response = new ListBackupsResponse
        {
            Url = target?.Access.Url ?? "",
            Settings = target?.Settings,
            GuardsRetention = true,
            IsRecovering = recovery is { IsDone: false },
            IsRehearsal = recovery is { IsRehearsal: true },
        };
        foreach (var unit in BaseBackups.WithAllUnits(view))
        {
            var status = view.Find<BackupRecord>(unit.Id) ?? new BackupRecord { Id = unit.Id };
            var isScheduled = target is not null && unit.Exclusion.Length == 0 && !response.IsRehearsal;

            // Without a task, the mode only says how the files would be copied.
            var last = unit.IsVolume && unit.Services.All(MountUser.IsAtRest) ? status.LastGood : null;
            var isBase = unit.Mode == BackupMode.Base;
            var hasData = target is not null && unit.IsVolume && !isBase && unit.NodeId.Length > 0;
            response.Backups.Add(new BackupInfo
            {
                Id = unit.Id,
                Repository = unit.Repository,
                Volume = unit.Volume,
                NodeName = NameOf(view, recovery, unit.NodeId),
                Mode = last?.Snapshot?.Mode ?? unit.Mode,
                Preset = last?.Dump?.Preset ?? unit.Preset,
                Status = BackupTrials.IsWanted(unit) ? status : new BackupRecord(status) { Trial = null },
                NextDue = isScheduled ? BackupTimes.DueAt(unit, status, target!.Settings, now)?.ToTimestamp() : null,
                Exclusion = unit.Exclusion,
                NestedPaths = { unit.NestedPaths },
                RecoveryPoint = hasData ? LossForecasts.RecoveryPointOf(view, unit, now) : null,
                ReceiverIds = { ReceiversOf(hasData ? view.Find<WalStream>(unit.Id) : null) },
                StreamState = isBase ? WalStatus.WordOf(view, BaseBackups.StreamOf(view, unit), now) : "",
            });
        }

        response.SetAside.AddRange(RestoreFacts.SetAsideIn(view));
        response.Restores.AddRange(view.All<VolumeRestore>()
            .Where(r => r.Stage != VolumeRestore.Types.Stage.Done || (r.IsRecovery && response.IsRecovering))
            .OrderBy(restore => restore.Volume, StringComparer.Ordinal));
        if (recovery is not null && (response.IsRecovering || BackupProblems.IsRecent(recovery.Meta, now)))
        {
            response.Notes.AddRange(recovery.Notes);
        }

        if (response.IsRecovering)
        {
            response.Notes.AddRange(view.All<Service>()
                .Where(service => service.RecoveryHold.Length > 0)
                .Select(service => $"service {service.Spec.Annotations.Name}: {service.RecoveryHold}")
                .Order(StringComparer.Ordinal)
                .Take(MaxHolds));
        }

        return response;
    }

    private static string NameOf(StoreView view, Recovery? recovery, string nodeId)
    {
        var former = view.Find<Node>(nodeId) is null ? recovery?.Nodes.FirstOrDefault(node => node.Id == nodeId) : null;
        return former is null ? view.NodeName(nodeId) : $"{former.Hostname} (lost)";
    }

    private static IEnumerable<string> ReceiversOf(WalStream? stream) =>
        (stream?.Chains ?? []).Where(chain => !chain.HasEnded || chain.SpoolBytes > 0).Select(c => c.NodeId).Distinct();
}
