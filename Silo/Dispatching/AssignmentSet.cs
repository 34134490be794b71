using System.Globalization;
using Google.Protobuf.Collections;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Takeover;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.AssignmentChange.Types.AssignmentAction;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The tasks that one agent was told to run, and the messages with their changes (DSP-6).</summary>
internal sealed class AssignmentSet(string nodeId, AssignedNetworks? networks = null, AssignedRoutes? routes = null)
{
    private readonly Dictionary<string, SwarmTask> _sent = [];
    private readonly AssignedDependencies _dependencies = new();
    private long _sequence;

    private AssignedVolumes Volumes => field ??= new AssignedVolumes(nodeId, _dependencies);

    /// <summary>The first message: everything.</summary>
    public AssignmentsMessage Complete(StoreView view)
    {
        var message = Numbered(new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Complete });
        foreach (var task in view.Tasks.OfNode(nodeId).Where(IsAssigned))
        {
            Send(view, message.Changes, task);
        }

        Volumes.AddChanges(view, null, message.Changes);
        networks?.AddChanges(view, haveTasksChanged: true, message);
        routes?.AddChanges(view, null, message.Changes);
        return message;
    }

    /// <summary>What is new; null when nothing is.</summary>
    /// <param name="view">The state.</param>
    /// <param name="taskIds">The node's tasks that may have changed; null for all.</param>
    /// <param name="networkKeys">
    /// What may have changed of the routes that the agent serves; null for everything.
    /// </param>
    /// <param name="volumeIds">The cluster volumes whose entry for the node has changed; null for all.</param>
    public AssignmentsMessage? Change(StoreView view, IEnumerable<string>? taskIds, IEnumerable<NetworkKey>? networkKeys = null, IEnumerable<string>? volumeIds = null)
    {
        // What a task that ends gives back may be what one that begins needs: releases come last.
        var message = new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Incremental };
        var changes = message.Changes;
        var ended = new List<string>();
        foreach (var id in taskIds ?? _sent.Keys.Union(view.Tasks.OfNode(nodeId).Select(t => t.Id)).ToList())
        {
            var task = view.Find<SwarmTask>(id);
            if (task is null || task.NodeId != nodeId)
            {
                if (_sent.Remove(id))
                {
                    changes.Add(Change(Action.Remove, new SwarmTask { Id = id }));
                    ended.Add(id);
                }

                continue;
            }

            if (IsAssigned(task) && IsNews(task))
            {
                Send(view, changes, task);
            }

            if (HasEnded(task))
            {
                ended.Add(id);
            }
        }

        ended.AddRange(Volumes.AddChanges(view, volumeIds, changes));
        networks?.AddChanges(view, haveTasksChanged: taskIds?.Any() != false, message);
        routes?.AddChanges(view, networkKeys, changes);
        ended.ForEach(id => _dependencies.Release(id, changes));
        return changes.Count == 0 && message.PackedChanges.IsEmpty ? null : Numbered(message);
    }

    private static bool IsAssigned(SwarmTask task) => task.Status.State >= TaskState.Assigned;

    private static bool HasEnded(SwarmTask task) => task.Status.State > TaskState.Running;

    // States that the agent itself has reported are no news to it. What tasks have in common is shared in the store: comparing it costs nothing.
    private bool IsNews(SwarmTask task) =>
        !_sent.TryGetValue(task.Id, out var sent)
        || task.Status.State <= TaskState.Assigned
        || sent.DesiredState != task.DesiredState
        || !Equals(sent.Prefetch, task.Prefetch)
        || !Equals(sent.Command, task.Command)
        || !Equals(sent.SpecVersion, task.SpecVersion)
        || !Equals(sent.Spec, task.Spec)
        || !Equals(sent.ServiceAnnotations, task.ServiceAnnotations)
        || !Equals(sent.Endpoint, task.Endpoint)
        || !sent.Networks.Equals(task.Networks)
        || !sent.RoutedPorts.Equals(task.RoutedPorts)
        || !Equals(sent.Readiness, task.Readiness)
        || sent.IsStandby != task.IsStandby
        || sent.IsSuspended != task.IsSuspended
        || !sent.Volumes.Equals(task.Volumes)
        || !sent.AssignedGenericResources.Equals(task.AssignedGenericResources);

    private void Send(StoreView view, RepeatedField<AssignmentChange> changes, SwarmTask task)
    {
        if (!_sent.ContainsKey(task.Id) && !HasEnded(task))
        {
            _dependencies.Acquire(view, task, changes);
        }

        _sent[task.Id] = task;
        changes.Add(Change(Action.Update, AssignedPrefetch.Of(view, AgentTasks.Of(FormerManagers.WithApiSocket(view, task)))));
    }

    private static AssignmentChange Change(Action action, SwarmTask task) => new() { Action = action, Assignment = new Assignment { Task = task } };

    private AssignmentsMessage Numbered(AssignmentsMessage message)
    {
        var isComplete = message.Type == AssignmentsMessage.Types.Type.Complete;
        message.AppliesTo = _sequence == 0 || isComplete ? "" : _sequence.ToString(CultureInfo.InvariantCulture);
        message.ResultsIn = (++_sequence).ToString(CultureInfo.InvariantCulture);
        return message;
    }
}
