using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Type = SwarmOrleans.Contracts.ProblemObject.Types.Type;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>
/// Keeps the problems of nodes, services, stacks and volumes in step with the store. It assesses only what has changed
/// or is due. Not safe for concurrent use.
/// </summary>
public sealed class StoreProblems(ProblemList list)
{
    private readonly HashSet<Subject> _dirty = [];
    private readonly HashSet<Subject> _troubled = [];
    private readonly HashSet<Subject> _dependingOnNodes = [];
    private readonly Dictionary<Subject, DateTimeOffset> _rechecks = [];
    private readonly Dictionary<string, FailureLog> _failures = [];
    private readonly Dictionary<string, (int Ready, int Desired)> _replicas = [];
    private bool _hasNewNames;
    private bool _hasOtherNodes;

    /// <summary>The ready replicas of all services.</summary>
    public long Ready { get; private set; }

    /// <summary>The replicas that should be ready.</summary>
    public long Desired { get; private set; }

    /// <summary>Marks everything, as after missed changes.</summary>
    public void NoticeAll(StoreView view)
    {
        _dirty.UnionWith(_troubled);
        _dirty.UnionWith(_replicas.Keys.Select(id => new Subject(Type.Service, id)));
        _dirty.UnionWith(view.All<Node>().Select(node => new Subject(Type.Node, node.Id)));
        _dirty.UnionWith(view.All<Service>().Select(service => new Subject(Type.Service, service.Id)));
        _dirty.UnionWith(view.All<Release>().Select(release => new Subject(Type.Stack, release.Stack)));
        _dirty.UnionWith(view.All<VolumeClaim>().Select(claim => new Subject(Type.Volume, claim.Volume)));
    }

    /// <summary>Marks what the changes concern.</summary>
    public void Notice(ChangeBatch batch, DateTimeOffset now)
    {
        foreach (var change in batch.Changes)
        {
            switch (change.Kind)
            {
                case ObjectKind.Task:
                    NoticeTask(batch.View, (SwarmTask?)change.Old, (SwarmTask?)change.New, now);
                    break;
                case ObjectKind.Node:
                    NoticeNode(batch.View, change.Id, (Node?)change.Old, (Node?)change.New);
                    break;
                case ObjectKind.Service:
                    NoticeService(batch.View, (Service?)change.Old, (Service?)change.New);
                    break;
                case ObjectKind.ServiceProgress when RebalanceWaits(change.Old) != RebalanceWaits(change.New):
                    _dirty.Add(new Subject(Type.Service, change.Id));
                    break;
                case ObjectKind.Release:
                    var release = (Release)(change.New ?? change.Old)!;
                    _dirty.Add(new Subject(Type.Stack, release.Stack));
                    _dirty.UnionWith(release.Services.Select(s => new Subject(Type.Service, s.ServiceId)));
                    break;
                case ObjectKind.VolumeClaim:
                    _dirty.Add(new Subject(Type.Volume, ((VolumeClaim)(change.New ?? change.Old)!).Volume));
                    _dirty.Add(new Subject(Type.Node, ((VolumeClaim)(change.Old ?? change.New)!).NodeId));
                    break;
                case ObjectKind.Manager:
                    _dirty.Add(new Subject(Type.Node, change.Id));
                    break;
                case ObjectKind.VolumeCopy:
                    _dirty.Add(new Subject(Type.Volume, ((VolumeCopy)(change.New ?? change.Old)!).Volume));
                    break;
            }
        }
    }

    /// <summary>Assesses what is marked or due, and returns how many objects that was.</summary>
    public int Step(StoreView view, DateTimeOffset now)
    {
        if (_hasNewNames)
        {
            _hasNewNames = false;
            _dirty.UnionWith(_troubled.Where(subject => subject.Type == Type.Node));
        }

        if (_hasOtherNodes)
        {
            _hasOtherNodes = false;
            _dirty.UnionWith(_dependingOnNodes);
        }

        foreach (var (subject, at) in _rechecks)
        {
            if (at <= now)
            {
                _dirty.Add(subject);
            }
        }

        var subjects = _dirty.ToList();
        foreach (var subject in subjects)
        {
            // One at a time: if an assessment throws, the next step does the rest.
            _dirty.Remove(subject);
            _rechecks.Remove(subject);
            Record(subject, Assess(view, subject, now));
        }

        return subjects.Count;
    }

    private static bool RebalanceWaits(IStoreObject? row) =>
        row is ServiceProgress { Rebalance.WaitsForMinReady: true };

    private Assessment Assess(StoreView view, Subject subject, DateTimeOffset now) => subject.Type switch
    {
        Type.Node => NodeProblems.Of(view, view.Find<Node>(subject.Id), now),
        Type.Service => ServiceProblems.Of(
            view, view.Find<Service>(subject.Id), _failures.GetValueOrDefault(subject.Id), now),
        Type.Stack => ReleaseProblems.Of(view, subject.Id, now),
        _ => VolumeProblems.Of(view, VolumeBackups.Instance, subject.Id, now),
    };

    private void Record(Subject subject, Assessment assessment)
    {
        var wasTroubled = _troubled.Remove(subject);
        if (assessment.Symptoms.Count > 0)
        {
            _troubled.Add(subject);
        }

        if (wasTroubled || assessment.Symptoms.Count > 0)
        {
            list.Set($"{subject.Type}/{subject.Id}", assessment.Symptoms);
        }

        _dependingOnNodes.Remove(subject);
        if (assessment.DependsOnOtherNodes)
        {
            _dependingOnNodes.Add(subject);
        }

        if (assessment.RecheckAt is { } at)
        {
            _rechecks.Add(subject, at);
        }

        if (subject.Type == Type.Service)
        {
            _replicas.Remove(subject.Id, out var before);
            Ready += assessment.Ready - before.Ready;
            Desired += assessment.Desired - before.Desired;
            if (assessment.Desired > 0)
            {
                _replicas.Add(subject.Id, (assessment.Ready, assessment.Desired));
            }
        }
    }

    private void NoticeTask(StoreView view, SwarmTask? before, SwarmTask? after, DateTimeOffset now)
    {
        var serviceId = (after ?? before)!.ServiceId;
        if (serviceId.Length == 0)
        {
            return;
        }

        _dirty.Add(new Subject(Type.Service, serviceId));
        if (view.Find<Node>((after ?? before)!.NodeId) is { } node && NodeProblems.DependOn(node, (after ?? before)!))
        {
            _dirty.Add(new Subject(Type.Node, node.Id));
        }

        if (after is null || !FailureLog.IsFailure(before, after) || view.Find<Service>(serviceId) is not { } service)
        {
            return;
        }

        if (!_failures.TryGetValue(serviceId, out var log))
        {
            log = new FailureLog();
            _failures.Add(serviceId, log);
        }

        log.Add(service, after, now);
    }

    private void NoticeNode(StoreView view, string id, Node? before, Node? after)
    {
        if (before?.DisplayName() != after?.DisplayName())
        {
            // A name in a remedy may have become ambiguous.
            _hasNewNames = true;
        }

        _dirty.Add(new Subject(Type.Node, id));
        _hasOtherNodes |= TaskFacts.IsOpen(before) != TaskFacts.IsOpen(after) || !Equals(before?.Spec, after?.Spec);
        var affectsTasks = TaskFacts.IsInvalid(before) != TaskFacts.IsInvalid(after)
            || TaskFacts.IsDown(before) != TaskFacts.IsDown(after)
            || !Equals(before?.Status?.Unconfirmed, after?.Status?.Unconfirmed)
            || before?.Description?.Hostname != after?.Description?.Hostname
            || (NodeConditions.OfEngine(before) is null) != (NodeConditions.OfEngine(after) is null);
        if (affectsTasks)
        {
            _dirty.UnionWith(view.Tasks.OfNode(id).Select(task => new Subject(Type.Service, task.ServiceId)));
        }
    }

    private void NoticeService(StoreView view, Service? before, Service? after)
    {
        var service = (after ?? before)!;
        _dirty.Add(new Subject(Type.Service, service.Id));

        // The failures of another spec say nothing about this one.
        if (after is null || before is null || !NormalSpec.Equal(before.Spec.Task, after.Spec.Task))
        {
            _failures.Remove(service.Id);
            var claims = view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name);
            _dirty.UnionWith(claims.Select(claim => new Subject(Type.Volume, claim.Volume)));
            _dirty.UnionWith(claims.Select(claim => new Subject(Type.Node, claim.NodeId)));
        }

        var concernsRestore = before?.UndoneMigration is not null || after?.UndoneMigration is not null;
        var hasRecovered = RequestVerdicts.HasFailed(before) && !RequestVerdicts.HasFailed(after);
        if (concernsRestore || hasRecovered || after is null or { PendingDelete: true })
        {
            _dirty.Add(new Subject(Type.Stack, ProblemObjects.StackOf(service)));
        }
    }

    private readonly record struct Subject(Type Type, string Id);
}
