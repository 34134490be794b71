using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Groups the bind mounts of each node into units (BAK-30). A writable directory includes all that is bound below it.
/// A read-only one leaves out what is written below it, because it is never replaced. Pure.
/// </summary>
public static class BindUnits
{
    /// <summary>The units of all nodes, also those that are not backed up.</summary>
    public static List<BackupUnit> Of(StoreView view) => Of(view, MountUser.AllIn(view));

    /// <summary>The path that a named volume's options bind; the name itself for any other.</summary>
    public static string PathOr(StoreView view, string name) =>
        view.LocalVolumes.ClaimsOf(name).Select(claim => MountUser.Of(view, claim).Source)
            .FirstOrDefault(LocalMounts.IsBind, name);

    internal static List<BackupUnit> Of(StoreView view, List<MountUser> users)
    {
        var writers = BindMounts.WritersAmong(users).ToLookup(user => user.Claim.NodeId);
        var readers = BindMounts.ReadersIn(view).ToLookup(user => user.Claim.NodeId);
        var units = new List<BackupUnit>();
        foreach (var nodeId in writers.Concat(readers).Select(node => node.Key).Distinct())
        {
            units.AddRange(OnNode(view, MountUser.InOrder(writers[nodeId]), MountUser.InOrder(readers[nodeId])));
        }

        var isOff = !(view.Find<BackupTarget>(BackupTarget.RowId)?.Settings).CoversBindMounts();
        return units.ConvertAll(u => isOff && u.Gap == BackupGap.None ? u with { Gap = BackupGap.BindMountsOff } : u);
    }

    /// <summary>The unit of a path that a user has named.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="path">The source of a bind mount.</param>
    /// <param name="nodeId">Chooses among several nodes that bind it; may be empty.</param>
    /// <exception cref="UseCaseException">No service binds it, or it is not a unit of its own.</exception>
    public static BackupUnit Find(StoreView view, string path, string nodeId)
    {
        path = LocalMounts.Normalize(path);
        var units = Of(view);
        var named = units.FindAll(unit => unit.Volume == path && unit.Bind is not null);
        if (named.Count == 1)
        {
            return named[0];
        }

        if (named.Count > 1)
        {
            var nodes = string.Join(", ", named.Select(unit => view.NodeName(unit.NodeId)));
            return named.Find(unit => unit.NodeId == nodeId)
                ?? throw UseCaseException.Invalid($"{path} is bound on {nodes}; choose one with --node or --from");
        }

        if (units.Find(unit => unit.NestedPaths.Contains(path)) is { } outer)
        {
            throw UseCaseException.Precondition($"{path} is backed up as a part of {outer.Volume}; name that");
        }

        throw new UseCaseException(
            UseCaseError.NotFound, $"no service has a backed-up bind mount of {path}; see \"swarmctl backup ls\"");
    }

    /// <summary>What a node is told about a unit that it is to back up or restore; null for a volume.</summary>
    public static BindSource? SourceFor(StoreView view, BackupUnit unit, string nodeId)
    {
        if (unit.Bind is null)
        {
            return null;
        }

        var spelling = unit.Claims.FirstOrDefault(claim => MountUser.Of(view, claim).Source == unit.Volume)?.Volume;
        return new BindSource(unit.Bind)
        {
            IsBoundHere = nodeId == unit.NodeId,
            MountPoint = view.LocalVolumes.Copy(nodeId, spelling ?? unit.Volume)?.ExpectedMountPoint ?? "",
        };
    }

    /// <summary>The slots that a restore is for, as hosts of snapshots. Their claims need not be stored.</summary>
    public static List<string> OwnersOf(VolumeRestore restore)
    {
        return [.. restore.ClaimIds.Select(id => string.Join('.', id.Split('/').Take(2))).Distinct()];
    }

    // Both lists have directories before what is below them.
    private static List<BackupUnit> OnNode(StoreView view, List<MountUser> writers, List<MountUser> readers)
    {
        var units = new List<BackupUnit>();
        var written = writers.Where(user => user.Mount is not null).Select(user => user.Source).ToHashSet();
        var enclosing = writers.Where(user => IsCovered(user) && Encloses(view, user, writers, readers)).ToHashSet();
        while (writers.Find(user => IsCovered(user) && !enclosing.Contains(user)) is { Source: var root })
        {
            var users = Take(writers, root, []);
            var unit = Writable(root, users, Take(readers, root, []));
            var outer = writers.FindAll(user => user.Mount is not null
                && MountFacts.IsWithin(root, user.Source)
                && ProblemObjects.StackOf(user.Service) == ProblemObjects.StackOf(unit.Service));
            units.Add(unit with
            {
                IsUnasked = !users.Exists(user => user.Source == root && BindMounts.IsAskedFor(view, user)),
                OuterClaims = outer.ConvertAll(user => user.Claim),
                Services = [.. unit.Services.UnionBy(MountUser.ServicesOf(outer), service => service.Id)],
            });
        }

        readers.RemoveAll(user => written.Contains(user.Source));
        var optedOut = readers.GroupBy(user => user.Source)
            .Where(users => users.All(user => user.Mode == BackupMode.Off))
            .Select(users => users.Key)
            .ToList();
        while (readers.Find(IsCovered) is { Source: var root } chooser)
        {
            var excluded = written.Concat(optedOut).Where(path => MountFacts.IsWithin(path, root)).ToList();
            var users = Take(readers, root, excluded);
            writers.RemoveAll(user => user.Mount is null && user.Source == root);
            units.Add(BackupUnits.Create(root, users, chooser) with
            {
                Bind = new BindSource { IsReadOnly = true, ExcludedPaths = { excluded.Order(StringComparer.Ordinal) } },
                NestedPaths = NestedIn(root, users),
            });
        }

        units.AddRange(writers.GroupBy(user => user.Source).Select(users => LeftOut(view, [.. users])));
        return units;

        bool IsCovered(MountUser user) => BindMounts.GapOf(view, user) == BackupGap.None;
    }

    // A file manager binds all of /srv. One unit for that would end the separate backups and restores of what is below.
    private static bool Encloses(StoreView view, MountUser outer, List<MountUser> writers, List<MountUser> readers)
    {
        if (BindMounts.IsAskedFor(view, outer))
        {
            return false;
        }

        var target = LocalMounts.Normalize(view.Find<BackupTarget>(BackupTarget.RowId)?.Access?.Url ?? "");
        var stack = ProblemObjects.StackOf(outer.Service);
        var below = writers.Concat(readers)
            .Where(user => user.Source != outer.Source && MountFacts.IsWithin(user.Source, outer.Source))
            .Where(user => BindMounts.GapOf(view, user) == BackupGap.None);
        return LocalMounts.Overlap(target, outer.Source)
            || below.Any(user => BindMounts.IsAskedFor(view, user) || ProblemObjects.StackOf(user.Service) != stack);
    }

    private static BackupUnit Writable(string root, List<MountUser> writers, List<MountUser> readers)
    {
        var nested = NestedIn(root, writers.Concat(readers));

        // A dump would not bring back the other sources in the directory.
        var chooser = writers
            .Where(user => user.Mount is not null)
            .Select(u => nested.Count > 0 && u.Mode == BackupMode.Command ? u with { Mode = BackupMode.Pause } : u)
            .MaxBy(user => user.Mode)!;
        return BackupUnits.Create(root, writers, chooser) with
        {
            Bind = new BindSource(),
            NestedPaths = nested,
            Services = MountUser.ServicesOf(writers.Concat(readers)),
        };
    }

    private static BackupUnit LeftOut(StoreView view, List<MountUser> users)
    {
        var chooser = users.Where(user => user.Mount is not null).MaxBy(user => user.Mode) ?? users[0];
        var gaps = users.ConvertAll(user => BindMounts.GapOf(view, user));
        var gap = gaps.Contains(BackupGap.None) ? BackupGap.Enclosing : gaps[users.IndexOf(chooser)];
        return BackupUnits.Create(chooser.Source, users, chooser) with { Repository = "", Gap = gap };
    }

    private static List<MountUser> Take(List<MountUser> users, string root, List<string> excluded)
    {
        var taken = users.FindAll(IsPart);
        users.RemoveAll(IsPart);
        return taken;

        bool IsPart(MountUser user) =>
            MountFacts.IsWithin(user.Source, root) && !excluded.Exists(path => MountFacts.IsWithin(user.Source, path));
    }

    private static List<string> NestedIn(string root, IEnumerable<MountUser> users)
    {
        var paths = users.Where(user => user.Mount is not null && user.Source != root).Select(user => user.Source);
        return [.. paths.Distinct().Order(StringComparer.Ordinal)];
    }
}
