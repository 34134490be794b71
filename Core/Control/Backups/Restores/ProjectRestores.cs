using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Finds the data of a project or a lost node, and the nodes to restore it on. Refusals are
/// <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal sealed class ProjectRestores(StoreView view, StartRestoreRequest request, IIdSource ids)
{
    private const int MaxCandidates = 20;

    private readonly List<VolumeRestore> _rows = [];
    private readonly List<RestoreWarning> _warnings = [];
    private readonly RestorePlan _plan = new() { IsProject = true, DiscardsFormer = request.DiscardsFormer };
    private List<BackupUnit> _units = [];
    private IReadOnlyList<VolumeRestore> _earlier = [];

    private string Title => _units.SelectMany(ProjectsOf).Distinct().ToList() is { Count: > 0 } projects
        ? $"project {string.Join(", ", projects)}"
        : _units[0].Title;

    private IEnumerable<VolumeRestore> AllRows => _earlier.Concat(_rows);

    /// <summary>
    /// The parts that succeed or fail by themselves (BAK-34). Projects that share data are one part. The first
    /// accepted part has the warnings of what is left out.
    /// </summary>
    public List<RestorePart> Split()
    {
        RequireValid();
        var units = BackupUnits.Of(view).FindAll(unit => unit.IsVolume && IsWanted(unit));
        units = Limit(units);
        var hasBackups = units.Exists(unit => IsRestorable(unit) && unit.Gap == BackupGap.None);
        foreach (var unit in units.Where(unit => unit.Exclusion.Length > 0))
        {
            var startsEmpty = hasBackups && IsLost(unit) && unit.Gap == BackupGap.OptedOut;
            var result = startsEmpty ? "starts empty" : "is not restored";
            _warnings.Add(new(NotRestored, $"{unit.Title} {result}: {unit.Exclusion}"));
        }

        foreach (var unit in units.Where(unit => unit is { IsPerNode: true, Gap: BackupGap.None } && IsLost(unit)))
        {
            _warnings.Add(new(
                NotRestored,
                $"{unit.Title} of {view.NodeName(unit.NodeId)} is not restored: a global service has its own on each "
                + $"node; \"swarmctl backup ls {unit.Name}\" lists its backups"));
        }

        units.RemoveAll(unit => !IsRestorable(unit));
        if (!hasBackups)
        {
            throw NothingToRestore();
        }

        if (request.NodeId.Length > 0 && !units.Exists(IsLost) && units.Exists(unit => unit.NodeId != request.NodeId))
        {
            throw UseCaseException.Precondition(
                "--node: only the data of a node that is down changes its node; see \"swarmctl volume move\"");
        }

        var parts = new List<ProjectRestores>();
        var separates = request is { SeparatesProjects: true, Project.Length: 0 };
        while (units.Count > 0)
        {
            var part = separates ? TakeGroup(units, staysOnNode: false) : [.. units];
            units.RemoveAll(part.Contains);
            parts.Add(new ProjectRestores(view, request, ids) { _units = part });
        }

        // The first takes along the services without data, and a dump is the likeliest to fail.
        var ordered = parts.OrderBy(part => part._units.Exists(unit => unit.Mode == BackupMode.Command));
        return [.. ordered.Select(part => new RestorePart(part.Title, earlier => Prepare(part, earlier)))];

        PreparedRestore Prepare(ProjectRestores part, IReadOnlyList<VolumeRestore> earlier)
        {
            part.FindRows(earlier, parts);
            var leftOut = earlier.Count == 0 ? _warnings : [];
            return new PreparedRestore(part._rows, part._plan, [.. leftOut, .. part._warnings]);
        }
    }

    /// <summary>The nodes that have the data that a request is about.</summary>
    public static IEnumerable<string> NodesOf(StoreView view, StartRestoreRequest request)
    {
        if (request.LostNodeId.Length > 0)
        {
            return [request.LostNodeId];
        }

        var units = BackupUnits.Of(view).Where(unit => unit.Gap == BackupGap.None && unit.NodeId.Length > 0);
        return units.Where(unit => ProjectsOf(unit).Contains(request.Project)).Select(unit => unit.NodeId).Distinct();
    }

    private static IEnumerable<string> ProjectsOf(BackupUnit unit) =>
        unit.Services.Select(ProblemObjects.StackOf).Where(name => name.Length > 0);

    private static IEnumerable<string> LinksOf(BackupUnit unit) =>
        unit.Claims.Select(BackupUnits.OwnerOf).Concat(ProjectsOf(unit));

    // What a project or a task had on one node stays together.
    private static List<BackupUnit> TakeGroup(List<BackupUnit> units, bool staysOnNode)
    {
        List<BackupUnit> group = [units[0]];
        units.RemoveAt(0);
        for (var i = 0; i < group.Count; i++)
        {
            var links = LinksOf(group[i]).ToHashSet();
            var services = group[i].Services;
            group.AddRange(units.FindAll(unit => staysOnNode
                ? unit.NodeId == group[0].NodeId && LinksOf(unit).Any(links.Contains)
                : LinksOf(unit).Any(links.Contains) || unit.Services.Any(services.Contains)));
            units.RemoveAll(group.Contains);
        }

        return group;
    }

    private void FindRows(IReadOnlyList<VolumeRestore> earlier, IReadOnlyList<ProjectRestores> parts)
    {
        _earlier = earlier;
        foreach (var unit in _units.Where(unit => !IsLost(unit)))
        {
            _rows.Add(RestoreRows.Of(view, unit, unit.NodeId, ids));
        }

        var lost = _units.FindAll(IsLost);
        while (lost.Count > 0)
        {
            Place(TakeGroup(lost, staysOnNode: true));
        }

        MoveOtherPins([.. parts.SelectMany(part => part._units).SelectMany(ProjectsOf)]);
    }

    // All services of a project follow its lost data to another node, where their read-only files must be too.
    private List<BackupUnit> Limit(List<BackupUnit> units)
    {
        var named = RestoreFilter.Apply(view, request.Only, units, unit => unit.Volume, unit => unit.Services);
        var moving = named.Where(IsLost).SelectMany(ProjectsOf).ToHashSet();
        return units.FindAll(unit => named.Contains(unit)
            || (unit.Bind is { IsReadOnly: true } && IsLost(unit) && ProjectsOf(unit).Any(moving.Contains)));
    }

    private void RequireValid()
    {
        if (request.Project.Length == 0 && request.LostNodeId.Length == 0)
        {
            throw UseCaseException.Invalid("specify PROJECT or --lost-node");
        }

        if (request.LostNodeId.Length > 0 && !TaskFacts.IsDown(view.Find<Node>(request.LostNodeId)))
        {
            throw UseCaseException.Precondition(
                $"--lost-node: {view.NodeName(request.LostNodeId)} is not DOWN; "
                + "\"swarmctl node drain --move-volumes\" moves the data of a working node without loss");
        }

        if (request.Project.Length > 0 && !view.All<Service>().Any(s => ProblemObjects.StackOf(s) == request.Project))
        {
            throw new UseCaseException(
                UseCaseError.NotFound,
                $"project {request.Project} is not deployed; deploy it first, or restore one volume with "
                + "\"swarmctl volume restore VOLUME --from-backup latest\"");
        }
    }

    private UseCaseException NothingToRestore()
    {
        var subject = request.LostNodeId.Length > 0
            ? $"node {view.NodeName(request.LostNodeId)}"
            : $"project {request.Project}";
        return UseCaseException.Precondition(
            string.Join("; ", [$"{subject} has no data that is backed up", .. _warnings]));
    }

    private bool IsLost(BackupUnit unit) => unit.NodeId.Length > 0 && TaskFacts.IsDown(view.Find<Node>(unit.NodeId));

    private bool IsRestorable(BackupUnit unit) => IsLost(unit)
        ? unit is { Claims.Count: > 0, IsPerNode: false, Gap: BackupGap.None or BackupGap.OptedOut }
        : unit.Gap == BackupGap.None;

    private bool IsWanted(BackupUnit unit)
    {
        // A task with the affinity "prefer" has already started elsewhere, without its data.
        var wasOnLostNode = request.LostNodeId.Length == 0
            || unit.NodeId == request.LostNodeId
            || unit.Claims.Any(claim => claim.PreviousNodeId == request.LostNodeId && claim.Warning.Length > 0);
        if (!wasOnLostNode || request.Project.Length == 0)
        {
            return wasOnLostNode;
        }

        if (!ProjectsOf(unit).Contains(request.Project))
        {
            return false;
        }

        var owner = ProblemObjects.StackOf(unit.Service);
        var isBorrowed = owner != request.Project && !unit.Claims.Any(WritesOwn);
        if (isBorrowed)
        {
            _warnings.Add(
                new(NotRestored, $"{unit.Title} is not restored: it belongs to a service outside the project"));
        }
        else if (unit.Services.FirstOrDefault(s => ProblemObjects.StackOf(s) != request.Project) is { } other)
        {
            _warnings.Add(
                new(WiderEffect, $"{unit.Title} is also used by {other.Spec.Annotations.Name}, outside the project"));
        }

        return !isBorrowed;
    }

    private bool WritesOwn(VolumeClaim claim) =>
        claim.Role == VolumeClaim.Types.Role.Writer
        && ProblemObjects.StackOf(view.FindByName<Service>(claim.Service)) == request.Project
        && BackupUnits.MayChoose(view, claim);

    private void Place(List<BackupUnit> group)
    {
        var lostId = group[0].NodeId;
        var projects = group.SelectMany(ProjectsOf).ToHashSet();
        var users = group.SelectMany(unit => unit.Services).DistinctBy(service => service.Id).ToList();
        var target = ChooseNode(group, users);
        foreach (var unit in group)
        {
            var row = RestoreRows.Of(view, unit, target.Id, ids);
            row.Progress.Source = unit.Gap == BackupGap.None ? Source.Snapshot : Source.None;
            _rows.Add(row);
        }

        MovePins(
            users.Concat(view.All<Service>().Where(s => projects.Contains(ProblemObjects.StackOf(s)))), lostId, target);
    }

    // Services without data follow too, unless they bind a path that has stayed behind.
    private void MoveOtherPins(HashSet<string> projectsWithData)
    {
        if (request.Project.Length == 0 && _rows.Count > 0)
        {
            var own = _units.SelectMany(ProjectsOf).ToHashSet();
            var services =
                from service in view.All<Service>()
                let project = ProblemObjects.StackOf(service)
                where service.Spec.Task.Container?.Mounts.Count is null or 0
                where own.Contains(project) || (_earlier.Count == 0 && !projectsWithData.Contains(project))
                select service;
            MovePins(services, request.LostNodeId, view.Find<Node>(_rows[^1].TargetNodeId)!);
        }
    }

    private void MovePins(IEnumerable<Service> services, string lostId, Node target)
    {
        foreach (var service in services.OrderBy(service => service.Spec.Annotations.Name, StringComparer.Ordinal))
        {
            var pins = RestorePins.Of(view, service, lostId, target)
                .Where(pin => !_plan.Pins.Any(other => other.ServiceId == pin.ServiceId && other.Former == pin.Former));
            foreach (var pin in pins.ToList())
            {
                RequireFiles(service, lostId);
                WarnOfOtherFiles(service, target);
                _plan.Pins.Add(pin);
                if (pin.Former != ProjectPins.ConstraintOf(ProjectPins.RecordOf(view, service).NodeId ?? ""))
                {
                    _plan.NextSteps.Add(
                        $"The constraint {pin.Former} of {service.Spec.Annotations.Name} is now {pin.Next}. "
                        + "Change your Compose file too.");
                }
            }
        }
    }

    private void WarnOfOtherFiles(Service service, Node target)
    {
        var paths = (service.Spec.Task.Container?.Mounts ?? [])
            .Where(mount => mount is { Type: Mount.Types.Type.Bind, Readonly: true })
            .Where(mount => LocalMounts.IsLocal(new Mount(mount) { Readonly = false }))
            .Select(mount => LocalMounts.Normalize(mount.Source));
        foreach (var path in paths.Where(path => !_rows.Exists(row => MountFacts.IsWithin(path, row.Volume))))
        {
            _warnings.Add(new(
                NotRestored,
                $"{service.Spec.Annotations.Name} binds {path}, which has no backup; "
                + $"put it on {target.DisplayName()}"));
        }
    }

    // The engine would create empty directories in their place.
    private void RequireFiles(Service service, string lostId)
    {
        var missing = BindUnits.Of(view).Find(unit => unit.NodeId == lostId
            && unit.Gap == BackupGap.BindMountsOff
            && unit.Services.Any(user => user.Id == service.Id));
        if (missing is not null)
        {
            throw UseCaseException.Precondition(
                $"service {service.Spec.Annotations.Name} needs {missing.Title}, which has no backup; "
                + "first deploy it from another machine with \"swarmctl compose up --relocate-mounts --no-wait\"");
        }
    }

    private Node ChooseNode(List<BackupUnit> group, List<Service> users)
    {
        if (request.NodeId.Length > 0)
        {
            OperationPlans.RequireAgent(view, request.NodeId);
        }

        var slots = group.SelectMany(unit => unit.Claims).Select(BackupUnits.OwnerOf).ToHashSet();
        var candidates = view.All<Node>()
            .Where(node => request.NodeId.Length > 0 ? node.Id == request.NodeId : TaskFacts.IsOpen(node))
            .OrderByDescending(
                node => view.LocalVolumes.ClaimsOn(node.Id).Select(BackupUnits.OwnerOf).Any(slots.Contains))
            .ThenBy(node => group.Exists(unit => view.LocalVolumes.Copy(node.Id, unit.Volume) is not null))
            .ThenBy(node => view.LocalVolumes.ClaimsOn(node.Id).Count + AllRows.Count(r => r.TargetNodeId == node.Id))
            .ThenBy(node => node.Id, StringComparer.Ordinal);
        var problems = new List<string>();
        foreach (var node in candidates)
        {
            if (ProblemOf(node, group, users) is not { } problem)
            {
                return node;
            }

            problems.Add($"; {node.DisplayName()}: {problem}");
        }

        throw UseCaseException.Precondition(
            $"no node can take {group[0].Title} from {view.NodeName(group[0].NodeId)}"
            + string.Concat(problems.Take(MaxCandidates)));
    }

    private string? ProblemOf(Node node, List<BackupUnit> group, List<Service> users)
    {
        if (!node.RunsSwarmd() || node.Description.RunsProcesses())
        {
            return "it needs swarmd with the Docker executor";
        }

        // Replicas have copies of their own, under one name.
        var taken = group.Find(unit => unit.Bind is not { IsReadOnly: true }
            && (view.LiveClaimsOn(node.Id).Any(claim => claim.Volume == unit.Volume)
                || AllRows.Any(row => row.TargetNodeId == node.Id && row.Volume == unit.Volume)));
        if (taken is not null)
        {
            return $"another task has its own {taken.Title} there";
        }

        var pins = users.SelectMany(service => RestorePins.Of(view, service, group[0].NodeId, node));
        return RestorePins.ObstacleOn(view, node.Id, users, [.. pins]);
    }
}
