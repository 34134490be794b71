using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;
using ActionKind = SwarmOrleans.Contracts.RemedyAction.Types.Kind;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The ways to give a slot its data back. Pure.</summary>
/// <param name="view">The state.</param>
/// <param name="backups">Their backups.</param>
/// <param name="claims">Claims of one slot on one node.</param>
internal sealed class VolumeRemedies(StoreView view, IVolumeBackups backups, IReadOnlyList<VolumeClaim> claims)
{
    /// <summary>Backups and other nodes decide what is possible, and their changes mark no service or volume.</summary>
    public static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(10);

    private const int MaxCandidates = 20;
    private const int MaxCopies = 2;

    private readonly string _nodeId = claims[0].NodeId;
    private readonly string _node = CommandWords.OfNode(view, claims[0].NodeId);
    private readonly string _volumes = string.Join(", ", claims.Select(claim => claim.Volume));
    private readonly bool _hasBind = claims.Any(claim => LocalMounts.IsBind(claim.Volume));

    // A task runs only where all its volumes are, so they change their node together.
    private List<VolumeClaim> SlotClaims => field ??=
    [
        .. view.LocalVolumes.ClaimsOn(_nodeId)
            .Where(other => other.Service == claims[0].Service && other.Slot == claims[0].Slot && view.IsLive(other))
            .OrderBy(other => other.Volume, StringComparer.Ordinal),
    ];

    /// <summary>Whether a connected node of the same name has a copy of a volume that is claimed on this one.</summary>
    public static bool HasRejoined(StoreView view, string nodeId) => view.LocalVolumes.ClaimsOn(nodeId)
        .SelectMany(claim => view.LocalVolumes.CopiesOf(claim.Volume))
        .Where(copy => copy.NodeId != nodeId && !copy.IsMissing && view.IsConnected(copy.NodeId))
        .Any(copy => view.NodeName(copy.NodeId) == view.NodeName(nodeId));

    /// <summary>For data on a node that cannot run the task.</summary>
    public IEnumerable<Remedy> OfUnusableNode(Node? node)
    {
        var isUp = view.IsConnected(_nodeId);
        var isActive = node?.Spec.Availability == NodeSpec.Types.Availability.Active;
        var activate = RemedyActions.OnNode(ActionKind.ActivateNode, view, _nodeId);
        if (isUp)
        {
            yield return isActive
                ? Remedy.Manual($"make room on {_node}, or change its labels or the service so that they match")
                : Remedy.Do($"let {_node} run tasks again", activate);
        }
        else if (node is not null)
        {
            var start = MachineRemedies.Start(view, node);
            yield return isActive ? start : start.Then("activate it", activate);
        }
        else if (!OtherCopyNodes().Any())
        {
            yield return Remedy.Manual($"if its disk still exists, {LeftData.WayBackFromNode(claims[0].Volume)}");
        }

        var target = EmptyTarget();
        if (isUp)
        {
            if (target is not null && HasAgent(node))
            {
                var move = $"volume move {claims[0].Volume} --from {_node} --to {CommandWords.OfNode(view, target)}";
                yield return Remedy.Run("move the data", move).If(!_hasBind);
            }

            yield break;
        }

        var hasBackup = claims.Any(claim => LastBackupOf(claim) is not null);
        var ofLostNode = hasBackup ? backups.RemediesForLostNode(view, _nodeId) : [];
        var restores = ofLostNode.Count > 0 ? ofLostNode : Restore(target);

        // A machine that has joined again probably has the very copy.
        var hasRejoined = OtherCopyNodes().Any(HasSameName);
        foreach (var remedy in hasRejoined ? OtherCopies().Concat(restores) : restores.Concat(OtherCopies()))
        {
            yield return remedy;
        }

        yield return Release().If(view.All<Node>().Take(MaxCandidates).Any(other => CanRunOn(other.Id)));
    }

    /// <summary>For a copy that is missing, recreated, older or superseded.</summary>
    public IEnumerable<Remedy> OfFault(CopyFault fault)
    {
        if (fault.WinnerNodeId is { } winner)
        {
            return [Claim(winner).Losing($"anything written on {_node} since that copy was superseded")];
        }

        var isMissing = view.LocalVolumes.Copy(_nodeId, claims[0].Volume) is { IsMissing: true };
        if (fault.IsDisputed)
        {
            var start = Remedy.Manual($"start the node that has the newer copy of {_volumes}");
            var keep = isMissing ? Release() : Claim(_nodeId).Losing("what was written to the newer copy");
            return [.. OtherCopies().DefaultIfEmpty(start), keep];
        }

        var step = _hasBind ? $"put it back on {_node}" : $"mount its disk on {_node} and restart the engine";
        return
        [
            Remedy.Manual($"if the data of {_volumes} still exists, {step}"),
            .. Restore(_nodeId),
            .. OtherCopies(),
            isMissing ? Release() : Claim(_nodeId).Losing("all that this copy lacks"),
        ];
    }

    /// <summary>For a task that has started without its data. The latest backup may be one of the new copy.</summary>
    public IEnumerable<Remedy> OfEmptyStart()
    {
        const string Newer = "what was written since the task started without its data";
        const string Older = "the data from before that start";
        if (_hasBind)
        {
            yield return Remedy.Run($"copy what is needed to {_node}, and dismiss this", ReleaseLines());
            yield break;
        }

        var previous = view.Find<Node>(claims[0].PreviousNodeId);
        if (previous is not null && HasFreeCopies(previous.Id))
        {
            var lead = CanRunOn(previous.Id) ? "" : $"once {previous.DisplayName()} can run the task again, ";
            yield return Claim(previous.Id, lead).Losing(Newer);
        }

        if (view.LocalVolumes.Copy(_nodeId, claims[0].Volume) is { Warning.Length: > 0 })
        {
            var mount = $"if the data of {_volumes} still exists, mount its disk on {_node} and restart the engine; "
                + "once the service has it, \"swarmctl volume claim\" dismisses this";
            yield return Remedy.Manual(mount).Losing(Newer);
        }

        var restore = $"choose a backup from before that start in \"swarmctl backup ls {_volumes}\", and restore it";
        yield return Remedy.Manual(restore).Losing(Newer).If(LastBackupOf(claims[0]) is not null);
        yield return Claim(_nodeId).Losing(Older);
    }

    private static bool HasAgent(Node? node) =>
        node.RunsSwarmd() && !node!.Description.RunsProcesses();

    private IEnumerable<Remedy> Restore(string? targetId)
    {
        var snapshots = claims.Select(LastBackupOf).OfType<BackupSnapshot>().ToList();
        if (snapshots.Count == 0)
        {
            yield break;
        }

        var loss = $"what was written since {snapshots.Min(snapshot => snapshot.Time.ToDateTimeOffset()):u}";
        var canRestore = view.Find<Node>(targetId ?? "").RunsSwarmd();
        if (targetId is null || !canRestore || !view.IsConnected(targetId))
        {
            yield return Remedy.Manual("let another node run the service, and restore the backup there").Losing(loss);
            yield break;
        }

        var flags = FlagsFor(targetId) + (targetId == _nodeId ? " --force" : "");
        var lines = new List<string>();
        var restored = new List<(VolumeClaim, BackupSnapshot)>();
        foreach (var claim in claims)
        {
            if (LastBackupOf(claim) is { } snapshot)
            {
                lines.Add($"volume restore {claim.Volume} --from-backup {BackupNames.ShortId(snapshot)} {flags}");
                restored.Add((claim, snapshot));
            }
            else
            {
                lines.Insert(0, ReleaseLine(claim));
                loss += $", and all data in {claim.Volume}";
            }
        }

        yield return Remedy.Run("restore the last backup", lines)
            .Losing(loss)
            .Noting(backups.EffectsOfRestore(view, restored, targetId));
    }

    private bool HasSameName(string nodeId) => view.NodeName(nodeId) == view.NodeName(_nodeId);

    private IEnumerable<Remedy> OtherCopies()
    {
        foreach (var id in OtherCopyNodes())
        {
            var lead = HasSameName(id) ? "nothing if that is the same disk, and otherwise " : "";
            yield return Claim(id).Losing($"{lead}all that was written only to the copy on {_node}");
        }
    }

    private IEnumerable<string> OtherCopyNodes() => view.LocalVolumes.CopiesOf(claims[0].Volume)
        .Select(copy => copy.NodeId)
        .Except(view.LocalVolumes.ClaimsOf(claims[0].Volume).Select(claim => claim.NodeId))
        .Order(StringComparer.Ordinal)
        .Take(MaxCandidates)
        .Where(id => HasFreeCopies(id) && CanRunOn(id))
        .OrderByDescending(HasSameName)
        .Take(MaxCopies);

    private Remedy Claim(string nodeId, string lead = "")
    {
        var switched = HasFreeCopies(nodeId) ? SlotClaims : claims;
        return Remedy.Run(
            $"{lead}use the copy on {view.NodeName(nodeId)}",
            switched.Select(claim => $"volume claim {CommandWords.Quote(claim.Volume)} {FlagsFor(nodeId)}"));
    }

    // Without a claim, the scheduler prefers a node that has any copy.
    private Remedy Release()
    {
        var purpose = OtherCopyNodes().Any() ? "start empty, or on another node's copy" : "start empty";
        return Remedy.Run(purpose, ReleaseLines()).Losing($"all data in {_volumes}");
    }

    private IEnumerable<string> ReleaseLines() => claims.Select(ReleaseLine);

    private string ReleaseLine(VolumeClaim claim) =>
        $"volume release {CommandWords.Quote(claim.Volume)} --node {_node}";

    private string FlagsFor(string targetId)
    {
        var source = targetId != _nodeId ? $" --from {_node}" : "";
        return $"--node {CommandWords.OfNode(view, targetId)}{source}";
    }

    private BackupSnapshot? LastBackupOf(VolumeClaim claim) => backups.LastOf(view, claim);

    private string? EmptyTarget() => view.All<Node>()
        .Where(node => node.Id != _nodeId && TaskFacts.IsOpen(node) && HasAgent(node))
        .Where(node => claims.All(claim => view.LocalVolumes.Copy(node.Id, claim.Volume) is null))
        .Select(node => node.Id)
        .Order(StringComparer.Ordinal)
        .Take(MaxCandidates)
        .FirstOrDefault(CanRunOn);

    // A claimed copy is the data of another replica.
    private bool HasFreeCopies(string nodeId) => SlotClaims.TrueForAll(claim =>
        view.LocalVolumes.Copy(nodeId, claim.Volume) is { IsMissing: false }
        && view.LocalVolumes.ClaimsOn(nodeId).All(other => other.Volume != claim.Volume));

    // All services that share one of the volumes have to follow.
    private bool CanRunOn(string nodeId) => view.LocalVolumes.ClaimsOn(_nodeId)
        .Where(other => SlotClaims.Exists(claim => claim.Volume == other.Volume))
        .Select(other => view.FindByName<Service>(other.Service))
        .OfType<Service>()
        .All(service => new PredictedEligibility(service, VolumeWarnings.InputOf(view)).ProblemOf(nodeId) is null);
}
