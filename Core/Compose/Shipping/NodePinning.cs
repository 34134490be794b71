using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>Constrains services to the project's node.</summary>
internal static class NodePinning
{
    /// <summary>A service that expects to find the project's containers on its own engine; null if there is none.</summary>
    public static ServiceSpec? EngineUser(IEnumerable<ServiceSpec> services) =>
        services.FirstOrDefault(s => s.Task.Container.Mounts.Any(DockerSocketMount.Matches) && s.Annotations.Labels[DockerSocketMount.Label] != "swarm");

    /// <summary>Adds to <paramref name="pinned"/> the services that must run beside those in it, and constrains them all.</summary>
    public static IReadOnlyList<PlacementNote> Apply(IReadOnlyList<ServiceSpec> services, HashSet<string> pinned, ProjectSite site)
    {
        var notes = new List<PlacementNote>();
        if (EngineUser(services) is { } user)
        {
            pinned.UnionWith(services.Select(s => s.Annotations.Name));
            notes.Add(new PlacementNote { Service = user.Annotations.Name, Text = $"mounts docker.sock, which shows the containers of one node, so all services stay on node {site.NodeName}" });
        }

        // Otherwise a service that starts first could claim a shared volume on another node.
        var users = services.SelectMany(VolumesOf, (service, volume) => (service, volume)).ToLookup(u => u.volume, u => u.service, StringComparer.Ordinal);
        var queue = new Queue<ServiceSpec>(services.Where(s => pinned.Contains(s.Annotations.Name)));
        while (queue.TryDequeue(out var service))
        {
            service.Task.Placement.Constraints.Add($"node.id=={site.NodeId}");
            foreach (var other in VolumesOf(service).SelectMany(v => users[v]).Where(s => pinned.Add(s.Annotations.Name)))
            {
                queue.Enqueue(other);
                notes.Add(new PlacementNote { Service = other.Annotations.Name, Text = $"shares a volume with {service.Annotations.Name}, so it stays on node {site.NodeName}" });
            }
        }

        return notes;
    }

    private static IEnumerable<string> VolumesOf(ServiceSpec service) =>
        service.Task.Container.Mounts.Where(m => m is { Type: Mount.Types.Type.Volume, Source.Length: > 0 }).Select(m => m.Source);
}
