using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Gives a node what it needs to run a service's server without a task. Pure.</summary>
internal static class IsolatedServers
{
    /// <param name="view">The cluster state.</param>
    /// <param name="row">The row whose command runs it.</param>
    /// <param name="service">The server's service.</param>
    /// <param name="slot">The replica, for templates.</param>
    public static UpgradeCommand CommandOf(StoreView view, VolumeRestore row, Service service, ulong slot)
    {
        var spec = service.ActiveSpec().Task;
        return new UpgradeCommand
        {
            Task = new SwarmTask
            {
                Id = row.OperationId,
                ServiceId = service.Id,
                ServiceAnnotations = service.Spec.Annotations,
                Slot = slot,
                NodeId = row.TargetNodeId,
                Spec = spec,
            },
            Node = view.Find<Node>(row.TargetNodeId)?.Description,
            Secrets = { spec.Container.Secrets.Select(secret => view.Find<Secret>(secret.SecretId)).OfType<Secret>() },
            Configs = { spec.Container.Configs.Select(config => view.Find<Config>(config.ConfigId)).OfType<Config>() },
        };
    }
}
