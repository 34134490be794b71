using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Collects from the cluster what <see cref="MountPlanner"/> needs, and runs it.</summary>
internal sealed class ProjectMounts(GlobalOptions globals, ParseResult result, Project project, IReadOnlyList<ServiceState> deployed)
{
    private readonly ControlRpc.ControlClient _client = globals.Client(result);

    public bool Ships { get; init; }

    public bool Relocates { get; init; }

    public required ProjectSeeds Seeds { get; init; }

    /// <summary>After the plan, the node of the pinned services; null if it was not asked.</summary>
    public PinnedNode? PinnedNode { get; private set; }

    public static async Task<Config?> FindRecordAsync(ControlRpc.ControlClient client, string project, CancellationToken cancellationToken) =>
        (await client.ListConfigsAsync(new ListConfigsRequest { Filters = new() { Labels = { { StackNames.RetainedLabel, project } } } }, cancellationToken: cancellationToken))
        .Configs.FirstOrDefault(c => c.Spec.Annotations.Name == MountRecord.NameOf(project));

    /// <returns>The project's stack with the shipped files and the record, and the plan's lines.</returns>
    public async Task<(Stack Stack, IReadOnlyList<PlacementNote> Notes)> PlanAsync(CancellationToken cancellationToken)
    {
        var (stack, files) = (project.Stack, new ProjectFiles());
        var record = await ReadRecordAsync(cancellationToken);
        var mounts = BindMount.Of(project, record, files);
        if (mounts.Count == 0 && NodePinning.EngineUser(stack.Services) is null)
        {
            await Seeds.PlanAsync([], record, cancellationToken);
            return (stack, []);
        }

        var nodes = (await _client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes.ToDictionary(n => n.Id, StringComparer.Ordinal);
        var isPlaced = record.NodeId is not null;
        var reports = await LocateAsync(record, mounts, nodes, cancellationToken);
        var repinning = IsNodeRemoved(record, nodes) ? Repin(record, mounts, nodes, reports) : [];
        var site = SiteOf(record, nodes, reports) with
        {
            PlacedVolumes = await PlacedVolumesAsync(record, mounts, cancellationToken),
        };
        var planner = new MountPlanner(project, mounts, record, site, files);
        planner.Deliveries = await Seeds.PlanAsync(planner.FindSeededDirectories(), record, cancellationToken);
        var (secrets, notes) = planner.Plan();
        StackReport.Warn(globals, repinning.Concat(Seeds.Warnings));
        if (record.NodeId is { } id && !IsUsable(nodes.GetValueOrDefault(id)))
        {
            var state = nodes.ContainsKey(id) ? "is not ready and active" : "was removed";
            var problem = $"services of project {project.Name} must run on node {site.NodeName}, which {state}";
            StackReport.Warn(globals, [isPlaced ? $"{problem}; --relocate-mounts chooses another" : throw new CommandException($"{problem}; activate it, or pass --ship")]);
        }

        if (reports.FirstOrDefault(report => report.NodeId == record.NodeId) is { Error: "" } own)
        {
            var empty = RemovedNodeSuccessor.EmptySources(record, mounts, own);
            var bound = mounts.Where(mount => record[mount.Name] == MountKind.Bound).Select(mount => mount.Source);
            PinnedNode = new PinnedNode { NodeId = own.NodeId, Sources = { bound.Except(empty) } };
        }

        return (stack with
        {
            Secrets = [.. stack.Secrets, .. secrets.Select(s => new StackObject<SecretSpec>(s.Annotations.Name, s))],
            Configs = [.. stack.Configs, new(MountRecord.NameOf(project.Name), record.ToSpec(project.Name))],
        }, notes);
    }

    private static bool IsUsable(Node? node) => node is { Status.State: NodeStatus.Types.State.Ready, Spec.Availability: NodeSpec.Types.Availability.Active };

    private static string NameOf(Dictionary<string, Node> nodes, string id) => nodes.TryGetValue(id, out var node) ? Lookup.NameOf(node) : id;

    private static bool IsNodeRemoved(MountRecord record, Dictionary<string, Node> nodes) =>
        record.NodeId is { } id && !nodes.ContainsKey(id);

    /// <returns>What to tell the user; nothing if no node can take the removed one's place.</returns>
    private List<string> Repin(
        MountRecord record,
        List<BindMount> mounts,
        Dictionary<string, Node> nodes,
        IReadOnlyList<DirectoryReport> reports)
    {
        if (RemovedNodeSuccessor.Find(record, mounts, reports) is not { } successor)
        {
            return [];
        }

        var name = NameOf(nodes, successor.NodeId);
        var empty = RemovedNodeSuccessor.EmptySources(record, mounts, successor);
        if (RemovedNodeSuccessor.FindRival(empty, reports) is { } rival)
        {
            var other = NameOf(nodes, rival.NodeId);
            var finding = rival.Error.Length > 0
                ? $"node {other} may have it, but cannot be asked: {rival.Error}; try again"
                : $"node {other} has; run up there, or copy the data";
            throw new CommandException(
                $"node {record.NodeId} was removed, and node {name} has no data in {string.Join(", ", empty)}, while "
                + $"{finding}, or pass --relocate-mounts to start without it");
        }

        List<string> lines =
        [
            $"node {record.NodeId} was removed; pinning the services of project {project.Name} that ran there to node "
            + $"{name}, which has their directory",
        ];
        foreach (var source in empty)
        {
            lines.Add($"node {name} has no data in {source}; the removed node's data is not copied");
        }

        record.NodeId = successor.NodeId;
        return lines;
    }

    private async Task<MountRecord> ReadRecordAsync(CancellationToken cancellationToken)
    {
        var config = await FindRecordAsync(_client, project.Name, cancellationToken);
        var stored = new MountRecord(config?.Spec.Annotations.Labels);
        var record = Relocates ? stored.WithoutChoices() : stored;
        WindowsNames.Keep(project, stored, record, deployed.Select(s => s.Service.Spec));
        return record;
    }

    // Volumes that bind a directory can be in use without being in the record: earlier releases left them out.
    private async Task<HashSet<string>> PlacedVolumesAsync(
        MountRecord record, List<BindMount> mounts, CancellationToken cancellationToken)
    {
        if (Relocates || !mounts.Exists(m => m.IsVolume && record[m.Name] is null))
        {
            return [];
        }

        var client = new LocalVolumeControl.LocalVolumeControlClient(globals.Connect(result));
        var listed = await client.ListLocalVolumesAsync(new ListLocalVolumesRequest(), cancellationToken: cancellationToken);
        var mounted = deployed.SelectMany(s => s.Service.Spec.Task.Container?.Mounts ?? []).Select(m => m.Source);
        return [.. mounted, .. listed.Volumes.Where(v => v.Claims.Count > 0).Select(v => v.Name)];
    }

    // A guess could put an empty volume in the place of a node's data, so every node that is asked must answer.
    private async Task<IReadOnlyList<DirectoryReport>> LocateAsync(MountRecord record, List<BindMount> mounts, Dictionary<string, Node> nodes, CancellationToken cancellationToken)
    {
        var isDecided = record is { HasCopies: true, Directory: null }
            && mounts.TrueForAll(m => record[m.Name] is not null);
        if (Ships || (isDecided && !IsNodeRemoved(record, nodes)))
        {
            return [];
        }

        var request = new LocateDirectoryRequest
        {
            Path = project.Directory,
            Identity = DirectoryProbe.IdentityOf(project.Directory),
            DataPaths = { mounts.Where(m => m is { IsOfProject: false } or { IsWritableDirectory: true } or { Type: SourceType.Missing }).Select(m => m.Source).Distinct() },
            NodeId = record.NodeId ?? "",
        };
        var reports = (await new ProjectDirectories.ProjectDirectoriesClient(globals.Connect(result)).LocateDirectoryAsync(request, cancellationToken: cancellationToken)).Nodes;
        return mounts.Exists(m => m.IsOfProject) && !reports.Any(r => r.HasDirectory) && reports.FirstOrDefault(r => r.Error.Length > 0) is { } silent
            ? throw new CommandException($"cannot look for {project.Directory} on node {NameOf(nodes, silent.NodeId)}: {silent.Error}; try again, or pass --ship")
            : reports;
    }

    private ProjectSite SiteOf(MountRecord record, Dictionary<string, Node> nodes, IReadOnlyList<DirectoryReport> reports)
    {
        var located = reports.Where(r => r.HasDirectory).Select(r => r.NodeId).ToList();
        var tasks = deployed.SelectMany(s => s.Latest).Where(t => t.NodeId.Length > 0).ToLookup(t => t.NodeId, StringComparer.Ordinal);
        var holders = reports.Where(r => !r.HasDirectory).SelectMany(r => r.DataPaths, (r, path) => (path, r.NodeId)).ToLookup(d => d.path, d => d.NodeId, StringComparer.Ordinal);
        var unique = holders.Where(h => h.Count() == 1).ToLookup(h => h.Single(), h => h.Key, StringComparer.Ordinal);
        var id = record.NodeId ?? nodes.Values.OrderByDescending(n => (located.Contains(n.Id), IsUsable(n), unique[n.Id].Count(), tasks[n.Id].Count(), n.Role == NodeRole.Manager))
            .ThenBy(n => n.Id, StringComparer.Ordinal).FirstOrDefault()?.Id ?? "";
        return new ProjectSite(id, NameOf(nodes, id), located.Contains(id))
        {
            Deployed = Relocates ? [] : [.. deployed.Select(s => s.Service.Spec)],
            Elsewhere = [.. tasks.Where(node => node.Key != id).SelectMany(node => node).Select(t => t.ServiceAnnotations?.Name ?? "").Distinct()],
            ForeignData = holders.ToDictionary(h => h.Key, h => NameOf(nodes, h.First()), StringComparer.Ordinal),
            OnlyHere = [.. unique[id]],
        };
    }
}
