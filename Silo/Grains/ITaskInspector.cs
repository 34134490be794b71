using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Grains;

/// <summary>Asks a task's agent.</summary>
public interface ITaskInspector
{
    /// <summary>Ends within a few seconds.</summary>
    /// <exception cref="NodeStreamException">The agent does not answer, or cannot inspect the task.</exception>
    Task<TaskInspection> InspectAsync(SwarmTask task);
}
