using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Finds for each volume of a project the one of another project whose backup it gets, as staging does from production
/// (BAK-136). Refusals are <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal sealed class ProjectCopies(StoreView view, StartRestoreRequest request, IIdSource ids)
{
    private static readonly string[] DatabaseExtensions = [".db", ".sqlite", ".sqlite3"];

    private readonly List<BackupUnit> _all = BackupUnits.Of(view).FindAll(unit => unit.IsVolume);

    private string Original => request.BackupOf;

    public PreparedRestore Prepare()
    {
        RequireValid();
        var written = _all.FindAll(unit => WritersOf(unit, request.Project).Any() && unit.Gap != BackupGap.NoData);
        var units = RestoreFilter.Apply(view, request.Only, written, unit => unit.Volume, unit => unit.Services);
        var rows = new List<VolumeRestore>();
        var warnings = new List<RestoreWarning>();
        foreach (var unit in units)
        {
            var origin = CounterpartOf(unit);
            if (ReasonToKeep(unit, origin) is { } reason)
            {
                warnings.Add(new(RestoreWarningKind.NotRestored, $"{unit.Title} stays as it is: {reason}"));
            }
            else
            {
                rows.Add(RowOf(unit, origin!));
            }
        }

        if (rows.Count == 0)
        {
            var lack = $"project {request.Project} has no data that a backup of {Original} fits";
            throw UseCaseException.Precondition(string.Join("; ", [lack, .. warnings]));
        }

        var plan = new RestorePlan { IsProject = true, DiscardsFormer = request.DiscardsFormer };
        return new PreparedRestore(rows, plan, warnings);
    }

    private static string LocalName(string name, string project) =>
        name.StartsWith($"{project}_", StringComparison.Ordinal) ? name[(project.Length + 1)..] : name;

    private void RequireValid()
    {
        if (request.Project.Length == 0 || request.Project == Original)
        {
            throw UseCaseException.Invalid("--backup-of: also specify PROJECT, the other project that gets the data");
        }

        if (request.LostNodeId.Length > 0 || request.NodeId.Length > 0)
        {
            throw UseCaseException.Invalid("--backup-of: cannot be combined with --lost-node or --node");
        }

        foreach (var project in new[] { request.Project, Original })
        {
            if (!view.All<Service>().Any(service => ProblemObjects.StackOf(service) == project))
            {
                throw new UseCaseException(UseCaseError.NotFound, $"project {project} is not deployed");
            }
        }
    }

    private IEnumerable<MountUser> WritersOf(BackupUnit unit, string project) => unit.Claims
        .Select(claim => MountUser.Of(view, claim))
        .Where(user => user is { Mount.Readonly: false } && user.Source == unit.Volume)
        .Where(user => ProblemObjects.StackOf(user.Service) == project);

    // The same replica of the same service has it at the same path, or else the two have the same name in their files.
    private BackupUnit? CounterpartOf(BackupUnit unit)
    {
        var places = PlacesOf(unit, request.Project).ToHashSet();
        var originals = _all.FindAll(other => WritersOf(other, Original).Any());
        var name = $"{Original}_{LocalName(unit.Volume, request.Project)}";
        var namesakes = originals.FindAll(other => other.Volume == name);
        return originals.Find(other => PlacesOf(other, Original).Any(places.Contains))
            ?? (namesakes is [var only] ? only : null);

        IEnumerable<(string, ulong, string)> PlacesOf(BackupUnit of, string project) =>
            from user in WritersOf(of, project)
            select (LocalName(user.Claim.Service, project), user.Claim.Slot, LocalMounts.Normalize(user.Mount!.Target));
    }

    // Null if the unit gets the backup of its counterpart.
    private string? ReasonToKeep(BackupUnit unit, BackupUnit? origin)
    {
        if (unit.Services.FirstOrDefault(service => ProblemObjects.StackOf(service) != request.Project) is { } other)
        {
            return $"{other.Spec.Annotations.Name}, outside the project, uses it too";
        }

        if (unit.Gap is not (BackupGap.None or BackupGap.OptedOut))
        {
            return unit.Exclusion;
        }

        if (unit.IsPerNode)
        {
            return "a global service has its own on each node";
        }

        if (origin is null)
        {
            return $"project {Original} has no such mount";
        }

        if (origin.Gap != BackupGap.None)
        {
            return $"{origin.Title} has no backups, because {origin.Exclusion}";
        }

        if (unit.Services.Any(user => RestoreRows.HasProjectDirectory(view, user, unit.Volume)))
        {
            return "it has the project's own files, such as its .env";
        }

        return request.Only.Count == 0 && HasOnlySettings(unit, origin)
            ? "it seems to have settings or code, and no data; --only copies it"
            : null;
    }

    // Many Compose files bind settings and code without ":ro". With the original's, a copy could act as the original.
    private bool HasOnlySettings(BackupUnit unit, BackupUnit origin)
    {
        var own = view.LocalVolumes.Copy(unit.NodeId, unit.Volume);
        var isUnwritten = view.LocalVolumes.Copy(origin.NodeId, origin.Volume)?.AwaitsWrite() == true;
        if (own?.Source is { } source)
        {
            return source.IsFile
                ? !DatabaseExtensions.Contains(Path.GetExtension(unit.Volume))
                : isUnwritten && !source.IsEmpty;
        }

        var seed = new ShippedArchive(IsSeed: true, unit.Volume);
        var secrets = unit.Services.SelectMany(service => service.Spec.Task.Container.Secrets);
        return isUnwritten && secrets.Any(secret => ShippedArchive.Of(secret) == seed);
    }

    private VolumeRestore RowOf(BackupUnit unit, BackupUnit origin)
    {
        if (unit.Volume == origin.Volume)
        {
            throw UseCaseException.Precondition(
                $"both projects have {unit.Title}, so their backups cannot be told apart; "
                + $"give that of {request.Project} another name");
        }

        if (unit.Services.Any(HasMongoAccounts))
        {
            throw UseCaseException.Precondition(
                $"MongoDB in {unit.Title} would get the passwords of {Original}; name the other volumes with --only, "
                + "and copy its data with mongodump and mongorestore");
        }

        var bind = LocalMounts.IsBind(unit.Volume) ? new BindSource() : null;
        var row = RestoreRows.Of(view, unit with { Bind = bind }, unit.NodeId, ids);
        row.Progress.BackupOf = origin.Volume;
        row.Progress.CopyOf = origin.Owner;
        CopyOrigins.RequireLevel(view, row);
        return row;

        static bool HasMongoAccounts(Service service) =>
            service.Spec.Task.Container is { } container
            && DatabaseSpecs.KindOf(container) == DatabaseKind.Mongo
            && (container.Args.Contains("--auth") || container.Env.Concat(container.SecretEnv).Any(NamesMongoRoot));

        static bool NamesMongoRoot(string variable) =>
            variable.StartsWith("MONGO_INITDB_ROOT_", StringComparison.Ordinal);
    }
}
