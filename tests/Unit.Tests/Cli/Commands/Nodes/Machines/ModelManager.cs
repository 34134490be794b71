using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The RPCs of a <see cref="ModelSwarm"/>. Its first manager that serves is the leader.</summary>
internal sealed class ModelManager(ModelSwarm swarm) : SwarmOrleans.Contracts.Control.ControlBase
{
    private ModelMachine Leader => swarm.Managers.First(manager => manager.Serves);

    public override Task<ListClustersResponse> ListClusters(ListClustersRequest request, ServerCallContext context)
    {
        var cluster = new Cluster
        {
            Id = ModelSwarm.Id,
            Spec = new() { EncryptionConfig = new() { AutoLockManagers = swarm.Key is not null } },
            RootCa = new() { JoinTokens = new() { Manager = "Manager", Worker = "Worker" } },
            TrafficEncryption = swarm.Traffic,
            RebootLease = swarm.Lease,
        };
        return Task.FromResult(new ListClustersResponse { Clusters = { cluster } });
    }

    public override Task<ListNodesResponse> ListNodes(ListNodesRequest request, ServerCallContext context)
    {
        var members = swarm.Machines.Where(machine => machine.Role is not null && !machine.IsRemoved);
        var nodes = members.Select(machine => new Node(machine.Stored)
        {
            Id = machine.Name,
            Role = machine.Role!.Value,
            Spec = new() { Annotations = new(), DesiredRole = machine.Role.Value },
            Description = new()
            {
                Hostname = machine.Name,
                SwarmdVersion = machine.Reported,
                ProtocolLevel = machine.IsTooOld ? 0 : machine.Level,
            },
            Status = new(machine.Stored.Status ?? new())
            {
                State = machine.Serves ? NodeStatus.Types.State.Ready : NodeStatus.Types.State.Down,
            },
            ManagerStatus = machine.Role == NodeRole.Manager
                ? new() { Addr = "192.0.2.1:4242", Leader = machine == Leader }
                : null,
        });
        return Task.FromResult(new ListNodesResponse { Nodes = { nodes } });
    }

    public Task<GetClusterStatusResponse> GetClusterStatus(GetClusterStatusRequest request, ServerCallContext context)
    {
        var managers = swarm.Managers.Select(machine => new ManagerReport
        {
            NodeId = machine.Name,
            Hostname = machine.Name,
            IsLeader = machine == Leader,
            IsReachable = machine.Serves,
            KnowsLeader = machine.Serves,
        });
        return Task.FromResult(new GetClusterStatusResponse { Managers = { managers } });
    }

    public Task<Diagnosis> Diagnose(DiagnoseRequest request, ServerCallContext context)
    {
        var nodes = swarm.Machines.Where(m => m.Serves).Select(m => new NodeExamination { NodeId = m.Name });
        var diagnosis = new Diagnosis { Nodes = { nodes }, Problems = { swarm.Problems() } };
        diagnosis.Findings.AddRange(swarm.Findings);
        return Task.FromResult(diagnosis);
    }

    public Task<GetUnlockKeyResponse> GetUnlockKey(GetUnlockKeyRequest request, ServerCallContext context)
    {
        var key = swarm.Key is null ? ByteString.Empty : ByteString.CopyFrom(swarm.Key.Secret);
        return Task.FromResult(new GetUnlockKeyResponse { UnlockKey = key });
    }

    public Task<TrafficEncryption> SetTrafficEncryption(SetTrafficEncryptionRequest request, ServerCallContext context)
    {
        swarm.Traffic.Enabled = request.Enabled;
        return Task.FromResult(swarm.Traffic);
    }

    public Task<ListBackupsResponse> ListBackups(ListBackupsRequest request, ServerCallContext context) =>
        Task.FromResult(new ListBackupsResponse { Restores = { swarm.Restores } });

    public Task Backup(BackupRequest request, IServerStreamWriter<BackupPart> parts, ServerCallContext context)
    {
        Assert.Equal(swarm.Key is null, request.Passphrase.Length > 0);
        swarm.Events.Add("backup");
        return parts.WriteAsync(new BackupPart());
    }
}
