using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>A PostgreSQL server whose WAL is to be streamed.</summary>
/// <param name="Unit">The volume with its data.</param>
/// <param name="Claim">Its slot's.</param>
/// <param name="Refusal">Why its spec or its node rules that out; empty if neither does.</param>
public sealed record WalSource(BackupUnit Unit, VolumeClaim Claim, string Refusal);

/// <summary>Finds the servers that get continuous backups. Pure.</summary>
public static class WalSources
{
    private const string Label = BackupNames.ContinuousLabel;

    /// <summary>All of them, also those that are refused.</summary>
    public static List<WalSource> Of(StoreView view)
    {
        var settings = view.Find<BackupTarget>(BackupTarget.RowId)?.Settings;
        if (settings is null || !view.All<Service>().Any(service => IsWanted(service.ActiveSpec(), settings)))
        {
            return [];
        }

        var sources = new List<WalSource>();
        foreach (var unit in BackupUnits.Of(view).Where(unit => unit is { IsVolume: true, Gap: BackupGap.None }))
        {
            var users = unit.Claims.Select(claim => MountUser.Of(view, claim))
                .Where(user => user is { Mount.Readonly: false, IsGuest: false })
                .ToList();
            if (users.Find(user => IsWanted(user.Service!.ActiveSpec(), settings) && HasData(user)) is { } server)
            {
                sources.Add(new WalSource(unit, server.Claim, RefusalOf(view, unit, server, users)));
            }
        }

        return sources;
    }

    /// <summary>The task whose container runs the server, even if that is stopping; null if none does.</summary>
    public static SwarmTask? TaskOf(StoreView view, WalStream row)
    {
        if (view.Find<VolumeClaim>(row.ClaimId) is not { } claim || !view.IsConnected(claim.NodeId))
        {
            return null;
        }

        return view.Tasks.OfService(view.FindByName<Service>(claim.Service)?.Id ?? "")
            .Where(task => task.NodeId == claim.NodeId && task.Slot == claim.Slot && task.Spec.OneOff is null)
            .Where(task => task.HasLiveContainer())
            .MinBy(task => task.Meta.CreatedAt);
    }

    /// <summary>The server's node if that does not answer, although the server may run there (NET-21).</summary>
    public static Node? SilentNodeOf(StoreView view, WalStream row)
    {
        var claim = view.Find<VolumeClaim>(row.ClaimId);
        if (claim is null || view.IsConnected(claim.NodeId))
        {
            return null;
        }

        var isWanted = view.FindByName<Service>(claim.Service) is { } service && !MountUser.IsAtRest(service);
        return isWanted ? view.Find<Node>(claim.NodeId) : null;
    }

    /// <summary>Whether the server runs, or may.</summary>
    public static bool MayRun(StoreView view, WalStream row) =>
        TaskOf(view, row) is not null || SilentNodeOf(view, row) is not null;

    /// <summary>What <c>backup enable</c> says besides the results of its backups.</summary>
    public static IEnumerable<string> WarningsOf(StoreView view)
    {
        var bases = BaseBackups.UnitsOf(view).ToList();
        if (bases.Count == 0 && view.Find<BackupTarget>(BackupTarget.RowId) is { Settings.Continuous: true })
        {
            yield return $"--continuous: no service is recognized as PostgreSQL yet; the label {Label}=true names one";
        }

        foreach (var unit in bases.Where(unit => unit.Gap != BackupGap.None))
        {
            yield return $"{unit.Volume}: {unit.Exclusion}";
        }
    }

    /// <summary>Null if the spec does not tell which mount has the data directory.</summary>
    internal static Mount? DataMountOf(ServiceSpec spec)
    {
        var writable = BackupLabels.MountsOf(spec).Where(mount => !mount.Readonly).ToList();
        var dumped = writable.Find(mount => BackupLabels.ModeOf(spec, mount) == BackupMode.Command);
        return DumpPreset.Postgres.DataMountOf(spec) ?? dumped ?? (writable is [var only] ? only : null);
    }

    /// <exception cref="UseCaseException">The label is invalid, or would have no effect.</exception>
    internal static void Validate(ServiceSpec spec)
    {
        var isOn = BackupLabels.SwitchOf(spec, Label);
        if (isOn is null && spec.Annotations.Labels.ContainsKey(Label))
        {
            throw UseCaseException.Invalid($"label {Label}: must be true or false");
        }

        if (isOn == true && (DataMountOf(spec) is not { } data || BackupLabels.ModeOf(spec, data) == BackupMode.Off))
        {
            throw UseCaseException.Invalid(
                $"label {Label}: the data directory must be in a volume that is backed up; "
                + "if the service has several, name the directory in the variable PGDATA");
        }
    }

    /// <summary>Why a node can neither send nor receive; null if it can.</summary>
    internal static string? ObstacleOn(Node? node)
    {
        if (!node.RunsSwarmd() || node!.Description.RunsProcesses())
        {
            return "needs swarmd with the Docker executor";
        }

        return node.AllowsExec() ? null : "has --disable-exec";
    }

    private static DatabaseKind? KindOf(ServiceSpec spec) => BackupLabels.PresetOf(spec) == DumpPreset.Postgres
        ? DatabaseKind.Postgres
        : DatabaseSpecs.KindOf(spec.Task?.Container ?? new ContainerSpec());

    private static bool IsWanted(ServiceSpec spec, BackupSettings settings) =>
        BackupLabels.SwitchOf(spec, Label) ?? (settings.Continuous && KindOf(spec) == DatabaseKind.Postgres);

    private static bool HasData(MountUser user) =>
        DataMountOf(user.Service!.ActiveSpec())?.Source == user.Mount!.Source;

    private static string RefusalOf(StoreView view, BackupUnit unit, MountUser server, List<MountUser> users)
    {
        if (server.Service!.Spec.Replicated is not { Replicas: <= 1 })
        {
            return "its service has several replicas, or is a job";
        }

        var others = users.Where(user => user.Claim.Service != server.Claim.Service);
        if (others.FirstOrDefault(user => KindOf(user.Service!.ActiveSpec()) is not null) is { } second)
        {
            return $"the database {second.Claim.Service} uses the same volume";
        }

        return view.Find<Node>(unit.NodeId) is { } node && ObstacleOn(node) is { } obstacle
            ? $"node {node.DisplayName()} {obstacle}"
            : "";
    }
}
