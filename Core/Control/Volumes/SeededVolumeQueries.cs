using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What the store says about the volume of a project's directory. Pure.</summary>
public static class SeededVolumeQueries
{
    /// <summary>The ids of the nodes that may have a current copy.</summary>
    /// <exception cref="UseCaseException">The request is invalid, or a copy cannot be reached now.</exception>
    public static IReadOnlyList<string> NodesOf(StoreView view, string volume, int pathCount)
    {
        if (!LocalMounts.IsVolumeName(volume))
        {
            throw UseCaseException.Invalid("volume: must be the name of a volume");
        }

        if (pathCount > 2 * ShippedArchive.MaxEntries)
        {
            throw UseCaseException.Invalid($"paths: at most {2 * ShippedArchive.MaxEntries} are allowed");
        }

        if (view.LocalVolumes.ActiveOperations.Any(operation => operation.Volumes.Contains(volume)))
        {
            throw UseCaseException.Precondition($"volume {volume} is being moved, backed up or restored");
        }

        var ids = view.LocalVolumes.ClaimsOf(volume).Select(claim => claim.NodeId).Distinct().ToList();
        if (ids.Count == 0)
        {
            var copies = view.LocalVolumes.CopiesOf(volume).Where(copy => copy.Mark != VolumeCopy.Types.Mark.Stale);
            ids.AddRange(copies.Select(copy => copy.NodeId));
        }

        foreach (var id in ids)
        {
            var node = view.Find<Node>(id);
            if (!node.RunsSwarmd())
            {
                var problem = node is null
                    ? "was removed"
                    : "is a stock Docker engine, which gives no access to its volumes";
                throw UseCaseException.Precondition($"node {node?.Description?.Hostname ?? id} {problem}");
            }
        }

        return ids;
    }

    /// <summary>The files of the seed that a service has for the volume; null if none has a readable one.</summary>
    public static SeededFiles? SeedOf(StoreView view, string volume)
    {
        var seed = new ShippedArchive(IsSeed: true, volume);
        var parts = view.All<Service>()
            .Select(service => service.Spec.Task?.Container)
            .Where(container => container?.Mounts.Any(mount => mount.Source == volume) == true)
            .Select(container => container!.Secrets.Where(part => ShippedArchive.Of(part) == seed).ToList())
            .FirstOrDefault(found => found.Count > 0);
        if (parts is null)
        {
            return null;
        }

        var secrets = parts.OrderBy(part => part.File.Name, StringComparer.Ordinal)
            .Select(part => view.Find<Secret>(part.SecretId))
            .OfType<Secret>();
        try
        {
            byte[] archive = [.. secrets.SelectMany(secret => secret.Spec.Data)];
            return new SeededFiles { Checksums = { SeedChecksums.OfArchive(archive) } };
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return null;
        }
    }
}
