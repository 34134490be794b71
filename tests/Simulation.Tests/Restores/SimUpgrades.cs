using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.World;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>The agents' part of upgrades. A volume's content is its number of rows, plus an offset in 18.</summary>
internal static class SimUpgrades
{
    public const int NewFormat = 1_000_000;

    public static async Task<DatabaseUpgrade?> ServeAsync(
        SimWorld world, string nodeId, RestoreCommand command, ContentSwap swap)
    {
        var content = world.LocalVolumes.Content;
        if (command.Verb == Verb.InspectServer)
        {
            var targets = command.Upgrade.Task.Spec.Container.Mounts.Select(mount => mount.Target).ToList();
            return new DatabaseUpgrade { Facts = new() { Major = 15, Data = targets[0], Directories = { targets } } };
        }

        if (command.Verb == Verb.PrepareUpgrade && !swap.IsStaged && !swap.IsOutdated)
        {
            content[(nodeId, command.AsideName)] = 0;
            swap.Stage();
        }

        if (command.Upgrade?.Plan is not { } plan || swap.IsOutdated || swap.Content != RestoreContent.Former)
        {
            return null;
        }

        foreach (var place in command.Upgrade.Places.Where(_ => command.Verb == Verb.Install))
        {
            await new SimPlace(world, nodeId, place).RequireUnusedAsync(CancellationToken.None);
            var dump = content[(nodeId, place.Volume)];
            content[(nodeId, place.AsideName)] = SimBackupAgents.HalfLoaded;
            await world.LocalVolumes.TravelAsync(nodeId, 1000, CancellationToken.None);
            if (world.Backups.FailsLoads)
            {
                throw new NodeStreamException("the restore command exited with status 3");
            }

            content[(nodeId, place.AsideName)] = world.Backups.Convert(dump);
        }

        return new DatabaseUpgrade(plan) { Next = new ServerVersion(plan.Next) { Major = 18, MountTarget = "/new" } };
    }
}
