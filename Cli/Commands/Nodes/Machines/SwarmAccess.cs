using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Reads a swarm, with a timeout, and from a stale state only if it is told to.</summary>
internal sealed class SwarmAccess(CallInvoker manager, MachineRun run)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(45);

    public CallInvoker Manager => manager;

    public Contracts.Control.ControlClient Control { get; } = new(manager);

    public NodeMaintenance.NodeMaintenanceClient Maintenance { get; } = new(manager);

    /// <summary>A manager without a leader answers with what it knows.</summary>
    public bool AllowsStaleReads { get; init; }

    public CallOptions Options => new(
        AllowsStaleReads ? new Metadata { { StaleReadNotice.Header, "allowed" } } : null,
        run.Time.GetUtcNow().UtcDateTime + CallTimeout,
        run.Stopping);

    public static string Describe(RpcException error)
    {
        if (error.StatusCode == StatusCode.DeadlineExceeded)
        {
            return "no manager has answered in time";
        }

        var cause = error.Status.DebugException?.GetBaseException().Message;
        return cause is null ? error.Status.Detail : $"cannot reach a manager: {SilentManagers.Explain(cause)}";
    }

    public async Task<Cluster> ClusterAsync()
    {
        var response = await Control.ListClustersAsync(new ListClustersRequest(), Options);
        return response.Clusters.FirstOrDefault()
            ?? throw new RpcException(new Status(StatusCode.Unavailable, "the manager is starting"));
    }

    public async Task<List<Node>> NodesAsync() =>
        [.. (await Control.ListNodesAsync(new ListNodesRequest(), Options)).Nodes];

    public Task<Node> NodeAsync(string name) => Lookup.NodeAsync(Control, name, run.Stopping);

    public async Task<List<ServiceAssessment>> AssessAsync(IEnumerable<string> serviceIds)
    {
        var request = new ListAssessmentsRequest { ServiceIds = { serviceIds } };
        var client = new Assessments.AssessmentsClient(manager);
        return [.. (await client.ListAssessmentsAsync(request, Options)).Assessments];
    }

    /// <summary>For a service whose tasks have ended with their machine.</summary>
    public async Task StartAsync(Service service)
    {
        var name = service.Spec.Annotations.Name;
        await run.Output.WriteLineAsync($"Starting service {name}, since its restart policy does not");
        await new ServiceLifecycle.ServiceLifecycleClient(manager)
            .StartServiceAsync(new ServiceCommandRequest { ServiceId = service.Id }, Options);
    }

    /// <summary>Removes a node, and prints the warnings.</summary>
    public async Task RemoveAsync(Node node, bool force)
    {
        var request = new RemoveNodeRequest { NodeId = node.Id, Force = force };
        var response = await Control.RemoveNodeAsync(request, Options);
        foreach (var warning in response.Warnings)
        {
            await run.Output.WriteLineAsync($"Warning: {warning}");
        }
    }

    public async Task<List<ManagerReport>> ManagersAsync()
    {
        var client = new ClusterStatus.ClusterStatusClient(manager);
        return [.. (await client.GetClusterStatusAsync(new GetClusterStatusRequest(), Options)).Managers];
    }

    public async Task<Diagnosis> DiagnoseAsync() =>
        await new Doctor.DoctorClient(manager).DiagnoseAsync(new DiagnoseRequest(), Options);

    public async Task<UnlockKey?> UnlockKeyAsync()
    {
        var response = await new CA.CAClient(manager).GetUnlockKeyAsync(new GetUnlockKeyRequest(), Options);
        return response.UnlockKey.IsEmpty ? null : new UnlockKey(response.UnlockKey.Span);
    }

    /// <returns>Null once a manager with a leader answers; otherwise why none does.</returns>
    public Task<string?> WaitAsync(TimeSpan timeout) => run.WaitAsync(timeout, async () =>
    {
        await ClusterAsync();
        return null;
    });
}
