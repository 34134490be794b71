using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Nodes;

/// <summary>Keeps a node from becoming a manager while it would ignore a setting that the swarm uses. Pure.</summary>
public static class PromotionRules
{
    /// <summary>Why a node with this description must not become a manager; null if it may.</summary>
    public static string? Refusal(StoreView view, NodeDescription description)
    {
        if (ProtocolLevels.IsTooOld(description))
        {
            return $"it runs {OldVersions.Daemon}; {OldVersions.NodeRemedy}";
        }

        var level = new Node { Description = description }.Level();
        foreach (var service in view.All<Service>())
        {
            ServiceSpec?[] specs = [service.Spec, service.ActiveSpec(), service.PreviousSpec];
            if (specs.FirstOrDefault(spec => SpecLevels.Of(spec) > level) is { } newer)
            {
                return $"its swarmd does not support {SpecLevels.SettingsAbove(level, newer)}, which service "
                    + $"{service.Spec.Annotations.Name} uses; finish the upgrade with swarmctl cluster upgrade";
            }
        }

        return null;
    }

    /// <exception cref="UseCaseException">The node must not become a manager.</exception>
    internal static void RequirePromotable(StoreView view, Node node)
    {
        if (node.Description is { } description && Refusal(view, description) is { } refusal)
        {
            throw UseCaseException.Precondition($"cannot promote node {description.Hostname}: {refusal}");
        }
    }
}
