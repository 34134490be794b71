using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>
/// A volume or path that is meant for one task never has two writers on a machine. It looks only at the machine.
/// </summary>
internal static class WriterChecker
{
    public static void BeforeStart(SimAgent agent, SwarmTask task, IReadOnlyCollection<string> exclusive)
    {
        foreach (var mount in task.Spec.Container.Mounts.Where(m => exclusive.Contains(m.Source)))
        {
            if (agent.Machine.UsersOf(mount.Source) is [var other, ..])
            {
                throw new ViolationException(
                    nameof(WriterChecker),
                    $"task {task.Id} of {task.ServiceAnnotations.Name} starts on {agent.NodeId} while {other.Task.Id} "
                    + $"of {other.Task.ServiceAnnotations.Name} writes {mount.Source}");
            }
        }
    }
}
