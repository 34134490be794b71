using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Removing;

/// <summary>
/// Decides which copies of volumes <c>down -v</c> removes. A name is never enough: a copy is the project's if it has
/// the stack's label, or if it has no other owner's label and a claim or task shows that the project has used it.
/// </summary>
internal sealed class ProjectVolumes
{
    private const string ComposeLabel = "com.docker.compose.project";

    private readonly string _name;
    private readonly List<MountedVolume> _declared;
    private readonly List<MountedVolume> _deployed;
    private readonly List<MountedVolume> _ofOrphans;
    private readonly HashSet<string> _services;
    private readonly HashSet<string> _external;

    /// <param name="name">The project's name.</param>
    /// <param name="files">Null if there are none.</param>
    /// <param name="deployed">The stack's services before their removal.</param>
    public ProjectVolumes(string name, Project? files, IReadOnlyList<ServiceSpec> deployed)
    {
        _name = name;
        _declared = MountedVolume.Of(files?.Stack.Services ?? []);
        _deployed = MountedVolume.Of(deployed);
        _external = [.. files?.Stack.ExternalVolumes ?? []];
        _services = [.. (files?.Services.All ?? []).Select(key => StackNames.Scoped(name, key))];
        _services.UnionWith((files?.Stack.Services ?? []).Select(spec => spec.Annotations.Name));
        _ofOrphans = MountedVolume.Of(deployed.Where(spec => !_services.Contains(spec.Annotations.Name)));
        _services.UnionWith(deployed.Select(s => s.Annotations.Name));
    }

    /// <summary>The files may be another project's, so they do not limit the removal to the volumes in them.</summary>
    public bool IsNamedOnly { get; init; }

    /// <summary>A deployed service that the files lack may be from another file, and keeps its data.</summary>
    public bool SparesOrphans { get; set; }

    public MountRecord Record { get; init; } = new();

    /// <summary>The copies on which the stack's tasks have run. Global services have no claims.</summary>
    public HashSet<(string NodeId, string Volume)> Used { get; init; } = [];

    /// <summary>The deployed volumes of other drivers, NFS and the like, which the swarm does not track.</summary>
    public IEnumerable<string> Untracked =>
        _deployed.Where(v => !v.IsExternal && !LocalMounts.IsLocal(v.Mount)).Select(v => v.Mount.Source).Distinct();

    /// <summary>A verdict for each listed copy that has to do with the project.</summary>
    public List<VolumeVerdict> Decide(ListLocalVolumesResponse listed)
    {
        // Labels and mount points come from the node. A claimed volume that has vanished has neither.
        var answered = listed.Volumes.Where(v => v.Mountpoint.Length > 0).Select(v => v.NodeId).ToHashSet();
        var verdicts = new List<VolumeVerdict>();
        foreach (var volume in listed.Volumes.Where(v => !LocalMounts.IsBind(v.Name)))
        {
            var hasAnswered = listed.Warnings.Count == 0 || answered.Contains(volume.NodeId);
            if (Decide(volume, hasAnswered) is { } verdict)
            {
                verdicts.Add(verdict);
            }
        }

        return verdicts;
    }

    private VolumeVerdict? Decide(LocalVolume volume, bool hasAnswered)
    {
        if (IsExternal(volume.Name))
        {
            return new VolumeVerdict(volume, VolumeFate.Keep, "it is external");
        }

        var owner = OtherOwnerOf(volume);
        if (owner is null && DirectoryOf(volume) is { } directory)
        {
            var explanation = $"it has the data of {directory}; {Hint(volume)}";
            return new VolumeVerdict(volume, VolumeFate.KeepDirectory, explanation);
        }

        var isMeant = IsMeant(volume, hasAnswered);
        var isOwn = owner is null && (HasStackLabel(volume) || WasUsed(volume));
        if (!isMeant)
        {
            var isRelated = isOwn || WasUsed(volume) || (IsNamedOnly && owner is null && HasClaimByPrefix(volume));
            var reason = IsNamedOnly
                ? "it lacks the project's label"
                : "no enabled service in the Compose files mounts it";
            return isRelated ? Keep(volume, reason) : null;
        }

        if (SparesOrphans && _ofOrphans.Exists(mounted => mounted.Matches(volume.Name)))
        {
            return Keep(volume, "a service that is not in the Compose files has used it");
        }

        if (!hasAnswered)
        {
            return new VolumeVerdict(volume, VolumeFate.Unknown, "its node cannot be asked for its labels");
        }

        if (owner is not null)
        {
            return Keep(volume, $"it belongs to {owner}");
        }

        return isOwn
            ? new VolumeVerdict(volume, VolumeFate.Remove)
            : Keep(volume, "there is no record that the project created it or uses it there");
    }

    // The files decide: a volume that the project once created may be external by now, and the other way round.
    private bool IsExternal(string volume)
    {
        if (_external.Contains(volume) || _declared.Exists(v => v.IsExternal && v.Matches(volume)))
        {
            return true;
        }

        var isDeclared = !IsNamedOnly && _declared.Exists(v => v.Matches(volume));
        return !isDeclared && _deployed.Exists(v => v.IsExternal && v.Matches(volume));
    }

    private bool IsMeant(LocalVolume volume, bool hasAnswered)
    {
        // Only the deployed services have the names of their anonymous volumes.
        var mounted = _declared.Concat(_deployed.Where(v => AnonymousVolumes.IsAnonymous(v.Mount)));
        if (mounted.Any(v => v.Matches(volume.Name)))
        {
            return true;
        }

        var mayHaveLabel = hasAnswered ? HasStackLabel(volume) : HasPrefix(volume.Name) || HasClaimByPrefix(volume);
        return IsNamedOnly && (mayHaveLabel || _deployed.Exists(v => v.Matches(volume.Name)));
    }

    // A copy that was restored while the project was down has no labels, so the record is asked too.
    private string? DirectoryOf(LocalVolume volume)
    {
        if (HasStackLabel(volume) && volume.Labels.TryGetValue(ShippedArchive.SourceLabel, out var labelled))
        {
            return labelled;
        }

        return Record.Sources.FirstOrDefault(source => MountShipper.NameOf(_name, source) == volume.Name);
    }

    private string? OtherOwnerOf(LocalVolume volume)
    {
        if (volume.Labels.TryGetValue(StackNames.StackLabel, out var stack))
        {
            return stack == _name ? null : $"stack {stack}";
        }

        var isOfOtherProject = volume.Labels.TryGetValue(ComposeLabel, out var project) && project != _name;
        return isOfOtherProject ? $"the Docker Compose project {project}" : null;
    }

    private bool HasStackLabel(LocalVolume volume) => volume.Labels.GetValueOrDefault(StackNames.StackLabel) == _name;

    private bool WasUsed(LocalVolume volume) =>
        Used.Contains((volume.NodeId, volume.Name)) || volume.Claims.Any(IsOwnClaim);

    // A claim is SERVICE.SLOT, or SERVICE for slot 0.
    private bool IsOwnClaim(string claim) =>
        _services.Contains(claim) || _services.Contains(claim[..Math.Max(claim.LastIndexOf('.'), 0)]);

    // Only a hint: the services of the project app_v2 begin with app_ too.
    private bool HasClaimByPrefix(LocalVolume volume) => volume.Claims.Any(HasPrefix);

    private bool HasPrefix(string name) => name.StartsWith(StackNames.Scoped(_name, ""), StringComparison.Ordinal);

    private static VolumeVerdict Keep(LocalVolume volume, string reason) =>
        new(volume, VolumeFate.Keep, $"{reason}; {Hint(volume)}");

    private static string Hint(LocalVolume volume) =>
        $"to delete it, run \"swarmctl volume rm {volume.Name} --node {volume.NodeName}\"";
}
