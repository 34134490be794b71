using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>
/// The oracle. Services write numbered rows, and a running service has all of them, unless a command has named their
/// volume.
/// </summary>
internal sealed class Rows(SimWorld world, Disks disks, Diary diary)
{
    private readonly Dictionary<string, Folder> _mounted = [];
    private readonly List<(string Service, int Number)> _owed = [];
    private readonly HashSet<string> _writers = [];
    private int _last;

    public bool AreOwedTo(string service) => _owed.Exists(row => row.Service == service);

    /// <summary>A command has named the volume that has a service's rows.</summary>
    public void Release(string service) => _owed.RemoveAll(row => row.Service == service);

    public void BeforeStart(SimAgent agent, SwarmTask task)
    {
        var place = Place.Of(task);
        diary.Note($"{task.ServiceAnnotations.Name} starts on {agent.NodeId} with {place.Source}{place.Directory}");
        if (place.Source is { } source)
        {
            _mounted[task.Id] = disks.Ensure(agent.NodeId, source);
            disks.WriteOff(agent.NodeId, source);
        }

        Check(task);
        diary.Count(Happening.StartWithRows, AreOwedTo(task.ServiceAnnotations.Name));
    }

    /// <summary>Each running container adds a row.</summary>
    /// <param name="mayBegin">Whether a service without rows writes its first one.</param>
    public void Write(Func<bool> mayBegin)
    {
        foreach (var agent in world.Agents.Values)
        {
            foreach (var task in agent.Machine.Containers.Where(c => c.Process is not null).Select(c => c.Task))
            {
                Write(agent, task, mayBegin);
            }
        }
    }

    private void Write(SimAgent agent, SwarmTask task, Func<bool> mayBegin)
    {
        var name = task.ServiceAnnotations.Name;
        var place = Place.Of(task);
        if (place.Directory is not { } directory || !IsDeployed(task, place))
        {
            return;
        }

        var hasRows = AreOwedTo(name);
        var goesOn = hasRows && _writers.Contains(task.Id);
        if (goesOn || (IsWatched(agent, task, place) && (hasRows || mayBegin())))
        {
            Check(task);
            diary.Note(hasRows ? null : $"{name} writes its first row on {agent.NodeId}");
            disks.Write(_mounted[task.Id], directory, ++_last);
            _owed.Add((name, _last));
            _writers.Add(task.Id);
        }
    }

    // Clients have left a task whose place the operator has given up.
    private bool IsDeployed(SwarmTask task, Place place) =>
        world.Observer.Current.Find<Service>(task.ServiceId) is { PendingDelete: false } service
        && Place.Of(service).HasFilesOf(place);

    // The rule has limits. Managers cannot know of a first write on a machine that is cut off, or into a directory
    // that was moved away. One that comes after a drain has begun is reported too late.
    private bool IsWatched(SimAgent agent, SwarmTask task, Place place) =>
        !agent.IsIsolated
        && world.Observer.Current.Find<Node>(agent.NodeId)!.Spec.Availability == NodeSpec.Types.Availability.Active
        && disks.Find(agent.NodeId, place.Source!) == _mounted[task.Id]
        && world.Observer.Current.Find<SwarmTask>(task.Id) is { DesiredState: TaskState.Running, Lost: false };

    private void Check(SwarmTask task)
    {
        var name = task.ServiceAnnotations.Name;
        var directory = Place.Of(task).Directory;
        var lacking = _owed
            .Where(row => row.Service == name)
            .Where(row => directory is null || !_mounted[task.Id].Rows.Contains((directory, row.Number)))
            .ToList();
        if (lacking.Count > 0)
        {
            throw diary.Violation(nameof(Rows), $"{name} lacks {lacking.Count} rows, from row {lacking[0].Number} on");
        }
    }
}
