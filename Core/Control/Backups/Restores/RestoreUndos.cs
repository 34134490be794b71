using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;
using MovedPin = SwarmOrleans.Contracts.RestorePlan.Types.MovedPin;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>Plans the way back from a restore. Refusals are <see cref="UseCaseException"/>s. Pure.</summary>
internal static class RestoreUndos
{
    private const int MinIdLength = 4;

    /// <summary>Whether the name is that of its project, its volume or its restore.</summary>
    public static bool IsNamed(VolumeRestore row, string name) => row.Progress is { } progress
        && (row.Volume == LocalMounts.Normalize(name)
            || (row.Bind is not null && row.ClaimIds.Any(id => id.Split('/', 3)[^1] == name))
            || progress.Projects.Contains(name)
            || (name.Length >= MinIdLength && progress.GroupId.StartsWith(name, StringComparison.Ordinal)));

    /// <summary>A restore that undoes the last one with that name: all of it by ID, else one project's part.</summary>
    public static PreparedRestore Of(StoreView view, NamedRestoreRequest request, IIdSource ids)
    {
        var name = request.Name;
        var named = view.All<VolumeRestore>().Where(row => IsNamed(row, name) && !row.IsRecovery).ToList();
        if (named.Find(RestoreFacts.IsInProgress) is { } active)
        {
            throw RestoreFacts.InProgress(active);
        }

        var last = named.Where(HasChanged).MaxBy(row => row.Progress.Sequence) ?? throw new UseCaseException(
            UseCaseError.NotFound, $"\"{name}\" names no restore that can be undone; see \"swarmctl backup ls\"");
        var group = RestoreFacts.GroupOf(view, last);
        var plan = new RestorePlan { IsProject = group[0].Plan?.IsProject == true };
        var pins = RestorePins.Reversed(last.Progress.HasSwitched ? group[0].Plan?.Pins ?? [] : []);
        var wanted = group.FindAll(row => IsNamed(row, name));
        var projects = wanted.SelectMany(row => row.Progress.Projects).ToHashSet();
        var users = wanted.SelectMany(row => row.Progress.UserIds).ToHashSet();
        var isPart = group.RemoveAll(row => !wanted.Contains(row) && !row.Progress.UserIds.Any(IsConcerned)) > 0;
        pins = pins.Where(pin => !isPart || IsConcerned(pin.ServiceId));
        var part = PartOf(view, request.Only, group);
        plan.Pins.AddRange(part.Count < group.Count ? PinsOf(view, part, [.. pins]) : pins);
        group = part;
        var rows = new List<VolumeRestore>();
        var gone = new List<string>();
        var warnings = new List<RestoreWarning>();
        foreach (var row in group.Where(HasChanged))
        {
            if (row.ChangesNode() ? !IsUndone(view, row) : RestoreFacts.HasSetAside(view, row))
            {
                rows.Add(Reverse(view, row, ids));
            }
            else if (IsUndone(view, row))
            {
                warnings.Add(new(NotRestored, $"{row.Title()} stays as it is: it has been swapped back already"));
            }
            else
            {
                gone.Add(row.Title());
                warnings.Add(
                    new(NotRestored, $"{row.Title()} stays as it is: it was empty, or its former content is gone"));
            }
        }

        if (rows.Count == 0)
        {
            throw UseCaseException.Precondition(
                $"restore {RestoreFacts.Shorten(last.GroupId())} cannot be undone: it has no former content set aside");
        }

        if (!request.AllowsPartial && GapOf(view, rows, gone) is { } gap)
        {
            throw UseCaseException.Precondition(
                $"restore {RestoreFacts.Shorten(last.GroupId())} cannot be undone as a whole: {gap}; "
                + "--partial swaps back the rest, which leaves data of two instants");
        }

        RequireEligible(view, rows, plan);
        if (UpgradeUndos.Complete(view, group, rows, plan) is { } change)
        {
            warnings.Add(change);
        }

        return new PreparedRestore(rows, plan, warnings);

        bool IsConcerned(string serviceId) =>
            users.Contains(serviceId) || projects.Contains(ProblemObjects.StackOf(view.Find<Service>(serviceId)));
    }

    // A task runs only where all its volumes are, so those that change their node take its others along.
    private static List<VolumeRestore> PartOf(StoreView view, IReadOnlyList<string> names, List<VolumeRestore> group)
    {
        var part = RestoreFilter.Apply(view, names, group, row => row.Volume, row => RestoreFacts.UsersOf(view, row));
        while (group.Except(part).FirstOrDefault(row => part.Exists(other => MoveTogether(row, other))) is { } next)
        {
            part.Add(next);
        }

        return group.FindAll(part.Contains);

        static bool MoveTogether(VolumeRestore first, VolumeRestore second) =>
            first.ChangesNode() && second.ChangesNode() && first.Progress.UserIds.Any(second.Progress.UserIds.Contains);
    }

    // A project's bind mounts tie it to one node as a whole.
    private static List<MovedPin> PinsOf(StoreView view, List<VolumeRestore> part, List<MovedPin> pins)
    {
        var own = pins.FindAll(pin => part.Exists(row => row.Progress.UserIds.Contains(pin.ServiceId)));
        foreach (var other in pins.Except(own).Where(other => own.Exists(pin => pin.Former == other.Former)))
        {
            if (view.Find<Service>(other.ServiceId) is { } service
                && other.Former == ProjectPins.ConstraintOf(ProjectPins.RecordOf(view, service).NodeId ?? ""))
            {
                throw UseCaseException.Precondition(
                    $"--only: {service.Spec.Annotations.Name} would have to follow, since the bind mounts of a project "
                    + "are on one node; copy the files that you need instead");
            }
        }

        return own;
    }

    // Another restore or a deployment may have tied the services to their present node.
    private static void RequireEligible(StoreView view, List<VolumeRestore> rows, RestorePlan plan)
    {
        foreach (var row in rows.Where(row => row.ChangesNode()))
        {
            var users = RestoreFacts.UsersOf(view, row);
            if (RestorePins.ObstacleOn(view, row.TargetNodeId, users, [.. plan.Pins]) is { } obstacle)
            {
                throw UseCaseException.Precondition(
                    $"the former content of {row.Title()} is on {row.TargetNodeName}, and {obstacle}");
            }
        }

        var left = rows.Where(row => row.ChangesNode()).Select(row => row.SourceNodeId).ToHashSet();
        var stranded =
            from service in plan.Pins.Select(pin => view.Find<Service>(pin.ServiceId)).OfType<Service>()
            from claim in view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name)
            where left.Contains(claim.NodeId) && view.IsLive(claim) && OperationPlans.IsMounted(view, claim)
            where !rows.Exists(row => row.ClaimIds.Contains(claim.Id))
            select claim;
        if (stranded.FirstOrDefault() is { } other)
        {
            throw UseCaseException.Precondition(
                $"{other.Service} would have to follow, but its {other.Volume} stays on {view.NodeName(other.NodeId)}");
        }
    }

    // Why the services would not get all their former data; null if they would.
    private static string? GapOf(StoreView view, List<VolumeRestore> rows, List<string> gone)
    {
        if (gone.Count > 0)
        {
            return $"nothing of {string.Join(", ", gone)} is set aside any more";
        }

        var moved = rows.FindAll(row => HasSuccessor(view, row));
        return moved.Count > 0 && moved.Count < rows.Count
            ? $"its services now bind another path than {string.Join(", ", moved.Select(row => row.Volume))}"
            : null;
    }

    // As after a copy of the project's directory.
    private static bool HasSuccessor(StoreView view, VolumeRestore row)
    {
        var claims = row.ClaimsIn(view);
        var later =
            from own in claims
            from other in view.LocalVolumes.ClaimsBy(own.Service)
            where LocalMounts.IsBind(other.Volume) && other.Meta.CreatedAt > own.Meta.CreatedAt
            where !LocalMounts.Overlap(LocalMounts.Normalize(other.Volume), row.Volume)
            select other;
        return row.Bind is not null
            && !claims.Exists(claim => OperationPlans.IsMounted(view, claim))
            && later.Any(claim => OperationPlans.IsMounted(view, claim));
    }

    private static bool IsUndone(StoreView view, VolumeRestore row) => view.All<VolumeRestore>()
        .Where(other => other.Volume == row.Volume && other.TargetNodeId == row.HomeNodeId())
        .Where(other => other.Progress is not null && HasChanged(other))
        .MaxBy(other => other.Progress.Sequence)?.Progress.UndoesId == row.Id;

    private static bool HasChanged(VolumeRestore row) =>
        row.Progress.Content != RestoreContent.Former && !row.IsReadOnly();

    private static VolumeRestore Reverse(StoreView view, VolumeRestore row, IIdSource ids)
    {
        var home = row.HomeNodeId();
        RequireFormerContent(view, row);
        var claims = view.LocalVolumes.ClaimsOn(row.TargetNodeId)
            .Where(claim => claim.Volume == row.Volume || row.ClaimIds.Contains(claim.Id));
        var planned = new VolumeRestore
        {
            Id = ids.NewId(),
            Volume = row.Volume,
            Bind = row.Bind,
            Force = true,
            SourceNodeId = row.ChangesNode() ? row.TargetNodeId : "",
            TargetNodeId = home,
            TargetNodeName = view.NodeName(home),
            ClaimIds = { claims.Select(claim => claim.Id).Order(StringComparer.Ordinal) },
        };
        var undo = RestoreRows.Prepare(view, planned, ids.NewId(), row.Progress.UserIds);
        undo.Progress.Source = row.ChangesNode() ? Source.None : Source.SetAside;
        undo.Progress.UndoesId = row.Id;
        undo.Progress.AsideName = row.Progress.AsideName;
        undo.Progress.RestoredTime = row.Progress.FormerTime;
        var loss = $"loses what was written since {ContentHistory.SwapOf(row).ToDateTimeOffset():u}";
        undo.Progress.Loss = row.Progress.UndoesId.Length > 0
            ? $"{loss}, and the older data that the last undo brought back, until another undo"
            : $"{loss}, until a second undo";
        return undo;
    }

    private static void RequireFormerContent(StoreView view, VolumeRestore row)
    {
        var home = row.HomeNodeId();
        var name = view.NodeName(home);
        if (!view.IsConnected(home))
        {
            throw UseCaseException.Precondition(
                $"the former content of {row.Title()} is on {name}, which is not READY");
        }

        if (row.ClaimsIn(view).Find(claim => claim.NodeId != row.TargetNodeId) is { } moved)
        {
            throw UseCaseException.Precondition(
                $"{row.Title()} has moved to {view.NodeName(moved.NodeId)} since; "
                + $"move it back to {row.TargetNodeName} first");
        }

        var copy = view.LocalVolumes.Copy(home, row.Volume);
        if (copy is not null && CopySources.FaultOf(view, copy) is { } fault)
        {
            throw UseCaseException.Precondition($"{fault.Problem}; mount it first");
        }

        var isGone = LocalMounts.IsBind(row.Volume) ? copy is { Source.IsMissing: true } : copy?.IsMissing != false;
        if (!row.ChangesNode())
        {
            OperationPlans.RequireAgent(view, home);
            if (!row.Progress.IsStepDone)
            {
                throw UseCaseException.Precondition(
                    $"{name} is still finishing the restore of {row.Title()}; try again");
            }
        }
        else if (isGone)
        {
            throw UseCaseException.Precondition($"{name} no longer has the former content of {row.Title()}");
        }
    }
}
