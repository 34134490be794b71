using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The RPCs of one manager of a <see cref="LostSwarm"/> that differ from those of a healthy one.</summary>
internal sealed class LostManager(LostSwarm swarm, ModelMachine own) : Interceptor
{
    private readonly ModelManager _healthy = new(swarm.Model);

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var allowsStale = context.Options.Headers?.Get(StaleReadNotice.Header) is not null;
        var needsLeader = !allowsStale && context.Method.Name != nameof(GetClusterStatus);
        if (!own.Serves || (needsLeader && !swarm.HasLeader))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "no leader"));
        }

        return continuation(request, context);
    }

    public Task<GetClusterStatusResponse> GetClusterStatus(GetClusterStatusRequest request, ServerCallContext context)
    {
        if (swarm.EmptyAnswers > 0)
        {
            swarm.EmptyAnswers--;
            return Task.FromResult(new GetClusterStatusResponse { AnsweredBy = own.Name });
        }

        var managers = swarm.Voters.Select(name => new ManagerReport
        {
            NodeId = name,
            Hostname = name,
            IsLeader = swarm.HasLeader && name == own.Name,
            IsReachable = swarm[name].Serves,
            KnowsLeader = swarm.HasLeader,
            LastLogTerm = swarm.Logs.GetValueOrDefault(name).Term,
            LastLogIndex = swarm.Logs.GetValueOrDefault(name).Index,
        });
        return Task.FromResult(new GetClusterStatusResponse { AnsweredBy = own.Name, Managers = { managers } });
    }

    public Task<UpdateNodeResponse> UpdateNode(UpdateNodeRequest request, ServerCallContext context)
    {
        swarm.Model.CountStep();
        swarm[request.NodeId].Role = request.Spec.DesiredRole;
        return Task.FromResult(new UpdateNodeResponse());
    }

    public Task<ListLocalVolumesResponse> ListLocalVolumes(ListLocalVolumesRequest request, ServerCallContext context)
    {
        var volumes = swarm.Holders.Select(name => new LocalVolume { Name = "shop_db", NodeId = name });
        return Task.FromResult(new ListLocalVolumesResponse { Volumes = { volumes } });
    }

    public Task<ListServicesResponse> ListServices(ListServicesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListServicesResponse { Services = { swarm.Services } });

    public Task<ListTasksResponse> ListTasks(ListTasksRequest request, ServerCallContext context) =>
        Task.FromResult(new ListTasksResponse { Tasks = { swarm.Tasks } });

    public Task<ListBackupsResponse> ListBackups(ListBackupsRequest request, ServerCallContext context)
    {
        var response = new ListBackupsResponse { IsRecovering = swarm.IsStuck || swarm.DownloadPolls > 0 };
        response.Backups.AddRange(swarm.Backups);
        if (swarm.DownloadPolls > 0)
        {
            swarm.DownloadPolls--;
            response.Restores.Add(new VolumeRestore { Volume = "db", Stage = VolumeRestore.Types.Stage.Downloading });
        }

        return Task.FromResult(response);
    }

    public Task<ListProblemsResponse> ListProblems(ListProblemsRequest request, ServerCallContext context) =>
        Task.FromResult(new ListProblemsResponse { Problems = { swarm.Model.Problems() } });

    public Task Backup(BackupRequest request, IServerStreamWriter<BackupPart> parts, ServerCallContext context)
    {
        Assert.True(request.AllowStale);
        return _healthy.Backup(request, parts, context);
    }
}
