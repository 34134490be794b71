using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Stacks;

/// <summary>
/// Only a running PostgreSQL can tell whether a moved tag changes its C library (BAK-111). If none runs while a node
/// is away, it keeps its image, which a restore would otherwise replace unchecked. Pure.
/// </summary>
internal static class UnreachableServers
{
    /// <summary>Changes the next spec, and returns the note about that; null if it stays as it is.</summary>
    public static string? KeepImage(StoreView view, Service stored, ServiceSpec next)
    {
        if (stored.Spec.Task.Container is not { } former || next.Task.Container is not { } container)
        {
            return null;
        }

        var tag = container.Image.Split('@')[0];
        var hasMoved = former.Image != container.Image && former.Image.StartsWith($"{tag}@", StringComparison.Ordinal);
        var isServer = view.Find<ServiceProgress>(stored.Id)?.Databases.Count > 0
            || DatabaseSpecs.KindOf(former) == DatabaseKind.Postgres;
        var neverPulls = container.PullPolicy == ContainerSpec.Types.PullPolicy.Never;
        if (!hasMoved || !isServer || stored.IsStopped() || neverPulls)
        {
            return null;
        }

        var claims = view.LocalVolumes.ClaimsBy(stored.Spec.Annotations.Name);
        var canCompare = view.Tasks.OfService(stored.Id).Any(task => task.IsServing() && view.IsConnected(task.NodeId));
        if (canCompare || claims.FirstOrDefault(claim => !view.IsConnected(claim.NodeId)) is not { } away)
        {
            return null;
        }

        container.Image = tag;
        next.Task.Placement?.Platforms.Clear();
        StackImages.Keep(stored.Spec, next);
        return $"keeps its image, although its tag has moved: without {view.NodeName(away.NodeId)}, nothing shows "
            + "whether the new one sorts text alike; deploy again once it runs";
    }
}
