using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Problems;

/// <summary>The manual steps on a machine that the problems of many features share. Pure.</summary>
internal static class MachineRemedies
{
    public static Remedy Start(StoreView view, Node node)
    {
        var start = ProtocolLevels.IsTooOld(node.Description)
            ? $"{node.DisplayName()} last ran {OldVersions.Daemon}: {OldVersions.NodeRemedy}"
            : $"start or reconnect {node.DisplayName()} and its {(node.IsEngine() ? "engine" : "swarmd")}";
        var locks = node.Role == NodeRole.Manager && view.Cluster?.Spec?.EncryptionConfig?.AutoLockManagers == true;
        return Remedy.Manual(locks ? $"{start}, and {Unlock("it").Text}" : start);
    }

    public static Remedy RestartEngine(string node) =>
        Remedy.Manual($"check the engine's log on {node}, and restart the engine");

    /// <summary>For a node whose engine does not respond.</summary>
    public static Remedy ReviveEngine(Node? node, string name) =>
        node is not null && NodeConditions.OfEngine(node) is { IsStopped: true }
            ? Remedy.Manual($"when the work on {name} is done, run there: systemctl start docker")
            : RestartEngine(name);

    public static Remedy Renew(string node) => Remedy.Manual($"fix the renewal error in the swarmd log on {node}");

    public static Remedy Unlock(string nodes) => Remedy.Manual($"run \"swarmctl cluster unlock\" on {nodes}");
}
