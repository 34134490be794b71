using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;
using UpdateState = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Control.Releases;

/// <summary>Adds a release to the transaction that changes a stack's services (REL-1).</summary>
internal sealed class ReleaseWrites(StoreView view, DeployStackRequest request, StackPlan plan, Timestamp now)
{
    private const int MaxMessageLength = 1000;
    private const int MaxCommitLength = 100;
    private const int MaxInputsBytes = 1024;

    private readonly IReadOnlyList<Release> _history = view.ReleasesOf(request.Name);

    /// <exception cref="UseCaseException">The note is too long, or not one line.</exception>
    public static void RequireValid(ReleaseNote? note)
    {
        RequireLine("message", note?.Message ?? "", MaxMessageLength);
        RequireLine("git_commit", note?.GitCommit ?? "", MaxCommitLength);
        foreach (var commit in note?.ImageCommits.Values ?? [])
        {
            RequireLine("image_commits", commit, MaxCommitLength);
        }

        if (note is not null && note.ImageInputs.Values.Any(inputs => inputs.CalculateSize() > MaxInputsBytes))
        {
            throw UseCaseException.Invalid($"image_inputs: each must have at most {MaxInputsBytes} bytes");
        }
    }

    /// <param name="transaction">It writes the services.</param>
    /// <param name="id">For a new release.</param>
    /// <param name="written">The new and changed services.</param>
    /// <param name="hasChanges">Anything of the stack changes, even if it is no service.</param>
    /// <returns>The release that the client waits for; null if there is none.</returns>
    public Release? Add(StoreTransaction transaction, string id, IReadOnlyList<Service> written, bool hasChanges)
    {
        var last = _history.Count > 0 ? _history[^1] : null;
        var entries = EntriesOf(written);
        var isForRun = request.OneOffService is not null;
        var isRetry = entries.Count > 0 && plan.RollbackTo == 0 && !isForRun;
        hasChanges = written.Count > 0 || (hasChanges && !isForRun);

        // A failure is final within its release, so only a new one can find that the service has recovered.
        var failed = last?.Services.Where(entry => entry.Outcome == Outcome.Failed) ?? [];
        var retriesFailure = isRetry && failed.Any(entry => entries.ContainsKey(entry.Name));
        if (!hasChanges && !retriesFailure && last?.Outcome == Outcome.Running)
        {
            Amend(transaction, last);
            return plan.RollbackTo == 0 || plan.RollbackTo == last.RollbackTo ? last : null;
        }

        var endsFailure = plan.RollbackTo > 0 && ReleaseHistory.LastDecided(_history)?.Outcome == Outcome.Failed;
        if (!hasChanges && !isRetry && !endsFailure)
        {
            Amend(transaction, last);
            return null;
        }

        AwaitStarts(entries);
        var specs = SpecsOf(id, written, entries);
        var release = new Release
        {
            Id = id,
            Stack = request.Name,
            Number = (last?.Number ?? 0) + 1,
            StartedAt = now,
            User = UserCall.UserName,
            Message = request.Note?.Message ?? "",
            GitCommit = request.Note?.GitCommit ?? "",
            RollbackTo = plan.RollbackTo,
            Services = { entries.Values },
            Roles = ReleaseJudge.RolesOf(specs),
            IsForRun = isForRun,
            JudgesRequests = RequestDecisions.AreMade(view),
        };
        transaction.RequireKeyFree(ObjectKind.Release, StoreKeys.ReleaseNumber(release.Stack, release.Number));
        ImageCommits.Record(view, release, specs, request.Note);
        VariableOrigins.Record(view, release, specs, request, written);
        transaction.Create(release).Create(specs);
        UpdateHistory(transaction, release);
        return release;
    }

    private static void RequireLine(string field, string text, int maxLength)
    {
        if (text.Length > maxLength || text.Any(char.IsControl))
        {
            throw UseCaseException.Invalid(
                $"{field}: must be one line of at most {maxLength} characters, without control characters");
        }
    }

    private static bool IsLeaving(Service service) => service.SkippedRun is { RemovesService: true };

    private static bool IsBrokenByOthers(Service? service) =>
        RequestVerdicts.HasFailed(service) && service!.RequestVerdict.IsUnchanged;

    // A deployment that changes nothing makes no release, but says something about the earlier ones.
    private void Amend(StoreTransaction transaction, Release? last)
    {
        var decided = ReleaseHistory.LastDecided(_history);
        foreach (var release in new[] { last, decided }.OfType<Release>().DistinctBy(release => release.Id))
        {
            var next = release.Clone();
            next.IsReverted |= release.Id == decided?.Id && Reverts(release);
            if (release.Id == last!.Id)
            {
                ImageCommits.Amend(view, next, request.Note);
                VariableOrigins.Amend(view, next, request);
            }

            if (!next.Equals(release))
            {
                transaction.Update(next);
            }
        }
    }

    // The files ask for just what the release's failed services were rolled back to.
    private bool Reverts(Release release)
    {
        var isDeployment = plan.RollbackTo == 0 && request is { OneOffService: null, Intent: not ChangeIntent.Scale };
        var failed = release.Services.Where(entry => entry.Outcome != Outcome.Succeeded).Select(entry => entry.Name);
        return isDeployment
            && release.Outcome is Outcome.RolledBack or Outcome.Failed
            && failed.Any()
            && !failed.Except(request.Services.Select(spec => spec.Annotations.Name)).Any();
    }

    // A service may complete after its release has ended. That is recorded before its tasks are replaced.
    private void UpdateHistory(StoreTransaction transaction, Release added)
    {
        var time = now.ToDateTimeOffset();
        var replaced = plan.Services.Select(planned => planned.Stored).OfType<Service>().Concat(plan.Removed);
        var completed = replaced.Where(service => ReleaseJudge.HasRunToItsEnd(view.Assess(service, time))).ToList();
        var dropped = ReleaseHistory.ToDrop(_history).ToList();
        foreach (var release in _history.Except(dropped))
        {
            var next = ReleaseRoles.WithCompleted(view, release, completed);
            if (release.Outcome == Outcome.Running)
            {
                var reason = FormattableString.Invariant($"release {added.Number} has taken its place");
                next = ReleaseJudge.Supersede(next, reason, time);
            }

            if (!next.Equals(release))
            {
                transaction.Update(next);
            }
        }

        ReleaseHistory.Remove(transaction, dropped);
    }

    private ReleasedService EntryOf(Service service, Change change)
    {
        var name = service.Spec.Annotations.Name;
        var hasDefaultAction = plan.RollbackTo > 0
            ? service.Spec is { Rollback: null } and ({ Task.Project: not null } or { Update.Defaults: not null })
            : request.UpdateDefaults.GetValueOrDefault(name)?.FailureAction == true;
        var entry = new ReleasedService
        {
            Name = name,
            ServiceId = service.Id,
            Change = change,
            CommandSequence = service.Command?.Sequence ?? 0,
            ExcusesExits = hasDefaultAction,
        };
        if (plan.RollbackTo > 0 && service.IsStopped() && change != Change.Removed)
        {
            entry.Outcome = Outcome.Succeeded;
            entry.Warning = service.PendingStart is null ? "it stays stopped" : "its start is still pending";
        }

        return entry;
    }

    private SortedDictionary<string, ReleasedService> EntriesOf(IReadOnlyList<Service> written)
    {
        var entries = new SortedDictionary<string, ReleasedService>(StringComparer.Ordinal);
        var recent = ReleaseHistory.WithoutTrailingRuns(_history).TakeLast(1).Union(_history.TakeLast(1));
        foreach (var entry in recent.SelectMany(LeftOverFrom))
        {
            entries[entry.Name] = entry;
        }

        foreach (var service in written)
        {
            var change = view.Find<Service>(service.Id) is null ? Change.Created : Change.Updated;
            var entry = EntryOf(service, IsLeaving(service) ? Change.Removed : change);
            entry.KeepsTasks = view.Find<Service>(service.Id) is { } stored
                && RolloutRules.HaveSameTasks(stored.Spec, service.Spec)
                && entries.GetValueOrDefault(entry.Name)?.Change != Change.Updated;
            if (plan.Services.Any(planned => planned.WithoutRun?.Id == service.Id))
            {
                entry.Outcome = Outcome.Succeeded;
            }

            entries[entry.Name] = entry;
        }

        foreach (var service in plan.Removed)
        {
            var entry = EntryOf(service, Change.Removed);
            entry.Outcome = Outcome.Succeeded;
            entries[entry.Name] = entry;
        }

        return entries;
    }

    // A release does not succeed on top of a rollout that has failed or is still under way.
    private IEnumerable<ReleasedService> LeftOverFrom(Release last)
    {
        if (view.Find<ReleaseSpecs>(last.Id) is not { } specs)
        {
            yield break;
        }

        var released = specs.Services.ToDictionary(spec => spec.ServiceId, StringComparer.Ordinal);
        var requested = request.Services.Select(spec => spec.Annotations.Name).ToHashSet(StringComparer.Ordinal);

        // A rollback does not answer for a migration that it lets finish.
        var spared = plan.RollbackTo > 0 ? ReleaseRoles.OneShotsOf(view, last) : [];
        foreach (var entry in last.Services.Where(e => e.Outcome != Outcome.Succeeded && !spared.Contains(e.Name)))
        {
            var isUndecided = entry.Outcome is Outcome.Running or Outcome.Superseded;
            var isStopped = view.Find<Service>(entry.ServiceId) is { PendingStart: null } found && found.IsStopped();
            var isConcerned = requested.Contains(entry.Name)
                || (isUndecided && !isStopped && plan.RollbackTo == 0)
                || (!isStopped && IsBrokenByOthers(view.Find<Service>(entry.ServiceId)));
            var mayBeRepaired = entry.Outcome == Outcome.Failed && _history[^1].IsForRun;
            if (isConcerned
                && view.Find<Service>(entry.ServiceId) is { PendingDelete: false } service
                && (mayBeRepaired || RolloutRules.HaveSameTasks(service.Spec, released[entry.ServiceId].Spec)))
            {
                var isRolling = service.UpdateStatus?.State == UpdateState.Updating;
                var next = EntryOf(service, isUndecided && isRolling ? Change.Updated : Change.None);
                next.ExcusesExits |= entry.ExcusesExits;
                next.HadCrashed = entry.CrashedAt is not null || entry.HadCrashed;
                if (next.HadCrashed)
                {
                    next.Warning = LateFailures.RecoveryNotice;
                }

                yield return next;
            }
        }
    }

    private void AwaitStarts(SortedDictionary<string, ReleasedService> entries)
    {
        foreach (var name in request.StartingServices)
        {
            if (view.FindByName<Service>(name) is not { } service || !IsOfStack(service) || IsRemoved(service))
            {
                continue;
            }

            var entry = EntryOf(service, Change.None);
            entries.TryAdd(entry.Name, entry);
            if (!request.StartsServices)
            {
                entries[entry.Name].AwaitedCommand = (service.Command?.Sequence ?? 0) + 1;
            }
        }
    }

    private ReleaseSpecs SpecsOf(
        string id, IReadOnlyList<Service> written, SortedDictionary<string, ReleasedService> entries)
    {
        var staying = view.All<Service>().Where(service => IsOfStack(service) && !IsRemoved(service));
        var specs = new ReleaseSpecs { Id = id };
        var services = written.UnionBy(staying, service => service.Id).Where(service => !IsLeaving(service));
        foreach (var service in services.OrderBy(s => s.Id, StringComparer.Ordinal))
        {
            var earlier = entries.ContainsKey(service.Spec.Annotations.Name) ? null : LastThatWorked(service);
            specs.Services.Add(new ReleasedSpec
            {
                ServiceId = service.Id,
                Spec = earlier is null ? service.Spec.Clone() : ServiceScales.AtScaleOf(service.Spec, earlier.Spec),
                SpecVersion = (earlier?.SpecVersion ?? service.SpecVersion)?.Clone(),
                Changes = ChangesOf(service),
            });
        }

        return specs;
    }

    // The previous release cannot tell: its specs may have been rolled back, or changed by hand.
    private SpecChanges? ChangesOf(Service service)
    {
        var stored = view.Find<Service>(service.Id)?.Spec;
        return service.Spec.Equals(stored) ? null : SpecComparison.Of(stored, service.Spec);
    }

    // The release says nothing about a service that it does not judge. Null if its current spec has worked, or none.
    private Revision? LastThatWorked(Service service)
    {
        var revisions = view.Find<ServiceProgress>(service.Id)?.Revisions ?? [];
        var hasFailed = service.DependencyWait is not null
            || service.UpdateStatus?.State is UpdateState.Paused or UpdateState.RollbackPaused;
        return hasFailed ? RevisionChoice.LastFinished(service, revisions) : null;
    }

    private bool IsOfStack(Service service) =>
        !service.PendingDelete && StackLabels.BelongsTo(request.Name, service.Spec.Annotations);

    private bool IsRemoved(Service service) => plan.Removed.Any(removed => removed.Id == service.Id);
}
