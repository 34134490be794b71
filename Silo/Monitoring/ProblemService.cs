using Google.Protobuf.Collections;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>The list of problems over gRPC.</summary>
internal sealed class ProblemService(
    ISwarmStore store,
    ProblemList list,
    ProblemMonitor monitor,
    RaftGroup group,
    GroupMonitor groupMonitor,
    ManagerOptions options)
    : Problems.ProblemsBase
{
    public const int MaxProblems = 1000;

    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(3);

    public override async Task<ListProblemsResponse> ListProblems(
        ListProblemsRequest request, ServerCallContext context)
    {
        if (!await monitor.Begun.WithinAsync(StartWait, options.TimeProvider, context.CancellationToken))
        {
            return WithoutState();
        }

        await monitor.WaitForCatchUpAsync(context.CancellationToken);
        await monitor.RefreshQuicklyAsync(context.CancellationToken);
        var view = store.Current;

        // In this order, so that a symptom whose delay ends in between is in one of them.
        var pending = Choose(view, request, list.Pending());
        var problems = Choose(view, request, list.List());
        return new ListProblemsResponse
        {
            Problems = { ProblemList.First(MaxProblems, problems) },
            Omitted = (uint)Math.Max(0, problems.Count - MaxProblems),
            Summary = Summarize(view),
            Pending = { pending.Take(MaxProblems) },
        };
    }

    private static RepeatedField<Problem> Choose(StoreView view, ListProblemsRequest request, IEnumerable<Problem> all)
    {
        var chosen = new ListProblemsResponse { Problems = { ProblemQueries.Select(view, request, all) } };
        if (UserCall.Deployer is { } deployer)
        {
            // Before the limit, which the problems of others could fill.
            chosen = (ListProblemsResponse)DeployerResponses.Filter(new DeployerScope(view, deployer.Stacks), chosen);
        }

        return chosen.Problems;
    }

    private ListProblemsResponse WithoutState()
    {
        var isJoining = group.Log is not null && store.Current.Find<Manager>(store.ManagerId) is null;
        var address = options.AdvertiseRemoteApi.ToString();
        var symptom = group.HasMoved
            ? ManagerProblems.Moved(address)
            : ManagerProblems.WithoutState(address, isJoining);
        if (groupMonitor.TooOldManager is { } tooOld)
        {
            symptom = ManagerProblems.AwaitsUpgradeOf(tooOld);
        }

        var starting = new ProblemList(options.TimeProvider);
        starting.Set(symptom.Kind, [symptom with { Since = group.StartedAt }]);
        return new ListProblemsResponse { Problems = { starting.List() } };
    }

    private SwarmSummary Summarize(StoreView view)
    {
        var leadership = store.Leadership;
        var leaderId = leadership.IsLeader
            ? store.ManagerId
            : view.All<Manager>().FirstOrDefault(manager => manager.Addr == leadership.LeaderAddress)?.Id;
        var (ready, desired) = monitor.Replicas;
        return new SwarmSummary
        {
            Manager = NameOf(view, store.ManagerId),
            Leader = leaderId is null ? "" : NameOf(view, leaderId),
            IsStale = leadership is { IsLeader: false, LeaderAddress: null } || !monitor.HasCaughtUp,
            Managers = (uint)view.Count<Manager>(),
            Nodes = (uint)view.Count<Node>(),
            ReadyNodes = (uint)view.All<Node>().Count(node => node.Status?.State == NodeStatus.Types.State.Ready),
            Services = (uint)view.Count<Service>(),
            RunningTasks = uint.CreateSaturating(ready),
            DesiredTasks = uint.CreateSaturating(desired),
            Routes = (uint)RouteQueries.All(view).Count(),
            NotificationChannels = (uint)view.Count<NotificationChannel>(),
        };
    }

    private static string NameOf(StoreView view, string nodeId) => view.Find<Node>(nodeId)?.DisplayName() ?? nodeId;
}
