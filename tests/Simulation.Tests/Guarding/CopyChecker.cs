using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>
/// A task that requires a volume starts only on a copy that has the last write. Every start is a write.
/// </summary>
internal sealed class CopyChecker(SimLocalVolumes volumes, string volume)
{
    public int LastWrite { get; private set; }

    public void BeforeStart(SimAgent agent, SwarmTask task)
    {
        if (task.Spec.Container.Mounts.All(mount => mount.Source != volume))
        {
            return;
        }

        var found = volumes.Content.GetValueOrDefault((agent.NodeId, volume));
        if (found != LastWrite)
        {
            throw new ViolationException(
                nameof(CopyChecker),
                $"task {task.Id} starts on {agent.NodeId} with write {found} of {LastWrite} in {volume}");
        }

        LastWrite++;
        volumes.Content[(agent.NodeId, volume)] = LastWrite;
    }
}
