using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Backups;

/// <summary>The problems of WAL streams. Those of their base backups are as for any backup. Pure.</summary>
internal static class WalProblems
{
    private static readonly TimeSpan MaxLag = TimeSpan.FromMinutes(1);

    /// <summary>Null unless it is a unit of base backups whose stream has a problem.</summary>
    public static Symptom? Of(StoreView view, BackupUnit unit, List<BackupUnit> all, DateTimeOffset now)
    {
        if (unit.Gap == BackupGap.NotStreamed)
        {
            var service = CommandWords.Quote(unit.Claims[0].Service);
            var label = $"{BackupNames.ContinuousLabel}=false";
            var optOut = Remedy.Run("accept that, also in its file", $"service update {service} --label-add {label}");
            return Warning(unit.Exclusion, Remedy.Manual("remove the cause"), optOut);
        }

        if (BaseBackups.StreamOf(view, unit) is not { } row)
        {
            return null;
        }

        var chain = row.OpenChain();
        if (WalSources.MayRun(view, row) && !WalStatus.IsStreaming(view, row, now))
        {
            var silent = WalSources.SilentNodeOf(view, row);
            var peer = silent ?? view.Find<Node>(chain?.NodeId ?? "");
            var remedy = peer is not null && !view.IsConnected(peer.Id)
                ? MachineRemedies.Start(view, peer)
                : Remedy.Manual("remove the cause, if it has one; the stream then goes on by itself");
            var cause = WalStatus.CauseOf(view, row, now);
            var symptom = Warning($"its WAL is not streaming, so {Loss()}: {cause}", remedy);
            var since = row.BehindSince ?? (row.State == WalStream.Types.State.Current ? chain?.CreatedAt : null);
            var hasLasted = now - (silent is null ? since : row.CheckedAt)?.ToDateTimeOffset() >= MaxLag;
            return hasLasted ? symptom : symptom with { Severity = Severity.Advice };
        }

        if (row.ArchiveError.Length > 0)
        {
            var retry = Remedy.Manual("remove the cause; the upload is repeated every minute");
            return Warning($"its WAL does not reach the backup target: {row.ArchiveError}", retry);
        }

        if (chain?.NodeId == unit.NodeId && row.ReceiverError.Length > 0)
        {
            var retry = Remedy.Manual("remove the cause on one of them; they are tried every five minutes");
            return Warning($"no other node can receive its WAL, so {Loss()}: {row.ReceiverError}", retry);
        }

        if (WalStatus.LossOf(row, now) is { } lost)
        {
            return Warning(lost, Remedy.Manual("find what has deleted them; this warning ends after a day"));
        }

        return null;

        // The forecast plans every volume of the node, so a healthy stream does not ask for it.
        string Loss()
        {
            var volume = all.Find(other => other.Id == row.Id)!;
            return LossForecasts.RecoveryPointOf(view, volume, now).Time is { } time
                ? $"the loss of its machine would cost what was written since {time.ToDateTimeOffset():u}"
                : "the loss of its machine would cost all its data";
        }

        Symptom Warning(string cause, params Remedy[] remedies) =>
            BackupProblems.SymptomOf(unit, ProblemKinds.BackupStream, Severity.Warning, cause, remedies);
    }
}
