using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Enables, requests and disables off-site backups. Refusals are <see cref="UseCaseException"/>s.</summary>
public sealed class BackupWrites(ISwarmStore store)
{
    /// <summary>What the run of a requested backup starts with.</summary>
    internal const string RequestedRun = "request-";

    private const int MaxPasswordLength = 4096;
    private const uint MaxKept = 10_000;

    /// <summary>The stored target.</summary>
    public static BackupTarget TargetIn(StoreView view)
    {
        if (view.Find<BackupTarget>(BackupTarget.RowId) is not { } target)
        {
            throw UseCaseException.Precondition("backups are off; run \"swarmctl backup enable\"");
        }

        return target;
    }

    /// <summary>The target that a request describes. Nothing is stored or contacted.</summary>
    public async Task<BackupTarget> CheckAsync(EnableBackupsRequest request, CancellationToken cancellationToken)
    {
        if (ErrorOf(request) is { } error)
        {
            throw UseCaseException.Invalid(error);
        }

        var view = await store.ViewAsync(cancellationToken);
        RequireNoRehearsal(view);
        if (view.Find<BackupTarget>(BackupTarget.RowId)?.Access.Url != request.Access.Url)
        {
            RequireNoRestore(view);
        }

        return new BackupTarget
        {
            Id = BackupTarget.RowId,
            Access = KeptSettings.AccessOf(view, request.Access),
            Password = request.Password,
            Settings = KeptSettings.SettingsOf(view, request),
        };
    }

    /// <summary>Stores a checked target. What is known of the backups on another one is dropped.</summary>
    public async Task EnableAsync(BackupTarget target, CancellationToken cancellationToken)
    {
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Enable, cancellationToken);

        StoreTransaction Enable(StoreView view)
        {
            if (view.Find<BackupTarget>(BackupTarget.RowId) is not { } stored)
            {
                return new StoreTransaction().Create(target.Clone());
            }

            var transaction = new StoreTransaction().Update(new BackupTarget(target) { Meta = stored.Meta });
            return stored.Access.Url == target.Access.Url ? transaction : LeaveTarget(transaction, view);
        }
    }

    /// <summary>Removes the target, and returns its URL; empty if there was none.</summary>
    public async Task<string> DisableAsync(CancellationToken cancellationToken)
    {
        var current = await store.ViewAsync(cancellationToken);
        if (current.Find<BackupTarget>(BackupTarget.RowId) is not { } target)
        {
            return "";
        }

        await store.DecideAsync(current, Disable, cancellationToken);
        return target.Access.Url;

        static StoreTransaction Disable(StoreView view)
        {
            RequireNoRestore(view);
            return LeaveTarget(new StoreTransaction().Remove(TargetIn(view)), view);
        }
    }

    /// <summary>
    /// Requests backups, and returns the IDs of their statuses. A run of everything includes the data that is neither
    /// backed up nor opted out, and so fails (BAK-32).
    /// </summary>
    /// <param name="names">Empty for everything.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<List<string>> RequestAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var ids = await RequestAsync(names, Request, cancellationToken);
        var unsaved = BackupUnits.Of(store.Current).Where(unit => names.Count == 0 && unit.FailsRuns);
        return [.. ids, .. unsaved.Select(unit => unit.Id)];
    }

    /// <summary>Requests backups that are not doubted, and returns the IDs of their statuses (BAK-130).</summary>
    public async Task<List<string>> AcceptAsync(IReadOnlyList<string> names, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var units = BackupUnits.Of(view);
        foreach (var name in names.DefaultIfEmpty(BackupNames.State))
        {
            if (!Select([.. units], [name]).Any(unit => IsDoubtful(view.Find<BackupRecord>(unit.Id))))
            {
                throw UseCaseException.Precondition($"the last backup of {name} is not doubtful");
            }
        }

        return await RequestAsync(names, Accept, cancellationToken);

        static bool IsDoubtful(BackupRecord? record) => record?.LastGood?.Snapshot is { Doubt: not BackupDoubt.None };

        static void Accept(StoreView view, BackupRecord record)
        {
            record.IsAccepted = IsDoubtful(record);
            Request(view, record);
        }
    }

    /// <summary>Marks a record that is about to be stored. Those of one view get one run.</summary>
    internal static void Request(StoreView view, BackupRecord record)
    {
        record.IsRequested = true;
        record.Run = FormattableString.Invariant($"{RequestedRun}{view.Version}");
    }

    /// <summary>Requests checks, and returns the IDs of their statuses.</summary>
    public Task<List<string>> RequestChecksAsync(CheckBackupsRequest request, CancellationToken cancellationToken)
    {
        return RequestAsync(request.Names, Request, cancellationToken);

        void Request(StoreView view, BackupRecord record)
        {
            record.CheckRequest = new CheckRequest { Version = view.Version, RemoveDamaged = request.RemoveDamaged };

            // Any damage that the record names afterwards is news, whichever check or backup has found it.
            if (record is { VerifyError.Length: 0, Health: { IsSuspect: false, DamagedIds.Count: 0 } health })
            {
                health.Damage = "";
                health.DamagedAt = null;
            }
        }
    }

    /// <summary>Changes all records of a repository, each with its health, unless the target is another now.</summary>
    public async Task UpdateAsync(
        BackupTarget target, string repository, Action<BackupRecord> change, CancellationToken cancellationToken)
    {
        if (Changed(store.Current).Any())
        {
            await store.DecideAsync(store.Current, Update, cancellationToken);
        }

        StoreTransaction Update(StoreView view)
        {
            var transaction = new StoreTransaction().RequireUnchanged(TargetIn(view));
            foreach (var record in Changed(view))
            {
                transaction.Update(record);
            }

            return transaction;
        }

        IEnumerable<BackupRecord> Changed(StoreView view)
        {
            var health = BackupHealth.Of(view, repository);
            var isCurrent = TargetIn(view).Access.Url == target.Access.Url;
            foreach (var stored in isCurrent ? BackupHealth.RecordsOf(view, repository) : [])
            {
                var record = new BackupRecord(stored) { Health = health.Clone() };
                change(record);
                if (!record.Equals(stored))
                {
                    yield return record;
                }
            }
        }
    }

    private async Task<List<string>> RequestAsync(
        IReadOnlyList<string> names, Action<StoreView, BackupRecord> mark, CancellationToken cancellationToken)
    {
        var ids = new List<string>();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Request, cancellationToken);
        return ids;

        StoreTransaction Request(StoreView view)
        {
            RequireNoRehearsal(view);
            var transaction = new StoreTransaction().RequireUnchanged(TargetIn(view));
            ids = [.. Select(BaseBackups.WithAllUnits(view), names).Select(unit => unit.Id)];
            foreach (var id in ids)
            {
                var stored = view.Find<BackupRecord>(id);
                var record = stored?.Clone() ?? new BackupRecord { Id = id };
                mark(view, record);
                if (stored is null)
                {
                    transaction.Create(record);
                }
                else
                {
                    transaction.Update(record);
                }
            }

            return transaction;
        }
    }

    private static IEnumerable<BackupUnit> Select(List<BackupUnit> units, IReadOnlyList<string> names)
    {
        names = [.. names.Select(name => units.Find(unit => unit.BoundVolumes.Contains(name))?.Volume ?? name)];
        var repositories = names.Select(BackupUnits.RepositoryOf).ToList();
        foreach (var (name, repository) in names.Zip(repositories))
        {
            var named = units.FindAll(unit => unit.Repository == repository || unit.Volume == name);
            if (named.Count == 0)
            {
                throw new UseCaseException(
                    UseCaseError.NotFound, $"there is nothing named {name} to back up; see \"swarmctl backup ls\"");
            }

            if (named.TrueForAll(unit => unit.Exclusion.Length > 0))
            {
                throw UseCaseException.Precondition($"{named[0].Title} is not backed up: {named[0].Exclusion}");
            }
        }

        // A base backup needs a running server.
        units.RemoveAll(unit => unit is { Mode: BackupMode.Base, Service: { } server } && MountUser.IsAtRest(server));
        repositories.AddRange(repositories.ConvertAll(repository => BackupNames.WalPrefix + repository));
        return units.Where(
            unit => unit.Exclusion.Length == 0 && (names.Count == 0 || repositories.Contains(unit.Repository)));
    }

    private static StoreTransaction LeaveTarget(StoreTransaction transaction, StoreView view)
    {
        foreach (var status in view.All<BackupRecord>())
        {
            transaction.Remove(status);
        }

        WalChains.Abandon(transaction, view);
        return RetentionGuard.Remember(transaction, view);
    }

    private static void RequireNoRehearsal(StoreView view)
    {
        if (view.Find<Recovery>(Recovery.RowId) is { IsRehearsal: true })
        {
            throw UseCaseException.Precondition("this swarm is a rehearsal, which makes no backups");
        }
    }

    private static void RequireNoRestore(StoreView view)
    {
        if (view.All<VolumeRestore>().FirstOrDefault(RestoreFacts.IsActive) is { Volume: var volume })
        {
            throw UseCaseException.Precondition(
                $"volume {volume} is being restored; wait, or run \"swarmctl volume cancel {volume}\"");
        }
    }

    private static string? ErrorOf(EnableBackupsRequest request)
    {
        if (request is not { Access: { } access, Settings: { } settings })
        {
            return "access and settings are required";
        }

        if (request.Password.Length is 0 or > MaxPasswordLength || request.Password.Contains('\0'))
        {
            return $"password: must have 1 to {MaxPasswordLength} characters, and no NUL";
        }

        uint[] kept = [settings.KeepLast, settings.KeepDaily, settings.KeepWeekly, settings.KeepMonthly];
        if (settings.KeepLast == 0 || kept.Max() > MaxKept || settings.KeepHourly > MaxKept)
        {
            return $"retention: keep-last must be at least 1, and each number at most {MaxKept}";
        }

        var isInRange = settings.PauseLimit is { Seconds: >= 0 and < int.MaxValue, Nanos: >= 0 and < 1_000_000_000 };
        if (!isInRange || !BackupTimes.IsPauseLimit(settings.PauseLimit.ToTimeSpan()))
        {
            return $"pause limit: {BackupTimes.PauseLimitRule}";
        }

        if (settings.CheckSchedule.Length > 0 && BackupTimes.ErrorOf(settings.CheckSchedule, "") is { } error)
        {
            return $"check schedule: {error}";
        }

        return TargetRules.ErrorOf(access) ?? BackupTimes.ErrorOf(settings.Schedule, settings.TimeZone);
    }
}
