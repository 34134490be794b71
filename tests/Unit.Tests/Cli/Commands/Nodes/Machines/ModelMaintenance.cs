using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The RPCs of maintenance in a <see cref="ModelSwarm"/> with one service, which has one volume.</summary>
internal sealed class ModelMaintenance(ModelSwarm swarm)
{
    private readonly Service _service = new()
    {
        Id = "db",
        Spec = new() { Annotations = new() { Name = "db" }, Replicated = new() },
    };

    private readonly VolumeRestoreList _restore = new()
    {
        Volumes = { new VolumeRestore { Id = "restore", Plan = new(), Progress = new() } },
    };

    public Task<MaintenanceResponse> SetSshDestination(SetSshDestinationRequest request, ServerCallContext context)
    {
        Find(request.NodeId).Stored.SshDestination = request.Destination;
        return Task.FromResult(new MaintenanceResponse());
    }

    public Task<MaintenancePlan> PlanReboot(MaintenanceRequest request, ServerCallContext context) =>
        Task.FromResult(new MaintenancePlan { Serving = { [_service.Id] = 1 }, Effects = { "db will be down" } });

    public Task<MaintenancePlan> BeginReboot(MaintenanceRequest request, ServerCallContext context)
    {
        Assert.Equal(request.NodeId, swarm.Lease?.NodeId ?? request.NodeId);
        swarm.Lease = new RebootLease { NodeId = request.NodeId, RenewedAt = swarm.Time.GetUtcNow().ToTimestamp() };
        return PlanReboot(request, context);
    }

    public Task<MaintenanceResponse> EndReboot(MaintenanceRequest request, ServerCallContext context)
    {
        swarm.Lease = null;
        return Task.FromResult(new MaintenanceResponse());
    }

    public Task<ListServicesResponse> ListServices(ListServicesRequest request, ServerCallContext context) =>
        Task.FromResult(new ListServicesResponse { Services = { _service, swarm.Services } });

    public Task<ListAssessmentsResponse> ListAssessments(ListAssessmentsRequest request, ServerCallContext context)
    {
        var slot = new SlotAssessment { Task = new(), IsServing = swarm.Time.GetUtcNow() >= swarm.ServesFrom };
        var assessed = new ServiceAssessment { Service = _service, Desired = 1, Slots = { slot } };
        return Task.FromResult(new ListAssessmentsResponse { Assessments = { assessed } });
    }

    public Task<MaintenancePlan> PlanRetirement(RetireNodeRequest request, ServerCallContext context)
    {
        swarm.CountStep();
        return Task.FromResult(new MaintenancePlan());
    }

    public Task<MaintenancePlan> RetireNode(RetireNodeRequest request, ServerCallContext context)
    {
        if (swarm.Events.Remove("backup begins"))
        {
            var status = new Status(StatusCode.FailedPrecondition, "the cluster state is being backed up");
            return Task.FromException<MaintenancePlan>(new RpcException(status));
        }

        Find(request.NodeId).Stored.Retirement = new NodeRetirement { CanLeave = true };
        Find(request.NodeId).Role = NodeRole.Worker;
        return PlanRetirement(request, context);
    }

    public Task<MaintenancePlan> PlanReplacement(MaintenanceRequest request, ServerCallContext context)
    {
        var plan = new MaintenancePlan();
        if (!swarm.Events.Contains("restored"))
        {
            plan.BackupTimes["data"] = new Timestamp { Seconds = 1 };
            plan.Effects.Add("data loses a day");
            plan.RestoreIds.AddRange(swarm.Events.Where(e => e.StartsWith("restoring", StringComparison.Ordinal)));
        }

        return Task.FromResult(plan);
    }

    public Task<MaintenancePlan> ReplaceNode(ReplaceNodeRequest request, ServerCallContext context)
    {
        var dead = Find(request.NodeId);
        dead.Stored.Replacement ??= new NodeReplacement { Role = dead.Role!.Value, Hostname = request.Hostname };
        dead.Role = NodeRole.Worker;
        return PlanReplacement(new MaintenanceRequest(), context);
    }

    public Task<VolumeRestoreList> StartRestore(StartRestoreRequest request, ServerCallContext context)
    {
        swarm.Events.AddRange(request.DryRun ? [] : [$"restoring on {request.NodeId}"]);
        return Task.FromResult(_restore);
    }

    public Task<VolumeRestoreList> GetRestore(GetVolumeRestoreRequest request, ServerCallContext context) =>
        Task.FromResult(_restore);

    public Task<RemoveNodeResponse> RemoveNode(RemoveNodeRequest request, ServerCallContext context)
    {
        Assert.False(Find(request.NodeId).IsUp);
        Find(request.NodeId).IsRemoved = true;
        return Task.FromResult(new RemoveNodeResponse());
    }

    private ModelMachine Find(string nodeId)
    {
        swarm.CountStep();
        return swarm.Machines.Single(machine => machine.Name == nodeId);
    }
}
