using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.Guarding;

/// <summary>An engine with a list of containers, and a manager with a verdict for each task.</summary>
internal sealed class FakeGuardedEngine : IGuardedEngine, IGuardClient
{
    public KeyedGate IdentityGate { get; } = new();

    public List<EngineContainer> Containers { get; } = [];

    /// <summary>By task id.</summary>
    public Dictionary<string, ContainerVerdict> Verdicts { get; } = [];

    public bool HasQuorum { get; set; } = true;

    public string MemberNodeId { get; set; } = "";

    /// <summary>What every volume looks like.</summary>
    public ObservedCopy Copy { get; set; } = new();

    public List<string> Stops { get; } = [];

    public HashSet<string> MissingPaths { get; } = [];

    /// <summary>What every source looks like.</summary>
    public ObservedSource Source { get; set; } = new();

    public AdmitTaskResponse Admission { get; } = new();

    /// <summary>The sum of the data files; null if they cannot be read.</summary>
    public ulong? DataHash { get; set; } = 0;

    public int DataReads { get; private set; }

    public Task<ulong?> HashDataAsync(SwarmTask task, DateTimeOffset? before, CancellationToken cancellationToken)
    {
        DataReads++;
        return Task.FromResult(DataHash);
    }

    public void CreateSource(string path) => MissingPaths.Remove(path);

    public Task<ObservedSource?> ObserveSourceAsync(string volume, CancellationToken cancellationToken) =>
        Task.FromResult<ObservedSource?>(new(Source) { Path = volume, IsMissing = MissingPaths.Contains(volume) });

    public Task<IReadOnlyList<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<EngineContainer>>([.. Containers]);

    public Task<string> GetMemberNodeIdAsync(CancellationToken cancellationToken) => Task.FromResult(MemberNodeId);

    public Task StopContainerAsync(string id, TimeSpan? grace, CancellationToken cancellationToken)
    {
        Stops.Add($"{id} {grace?.TotalSeconds}");
        Containers.RemoveAll(container => container.Id == id);
        return Task.CompletedTask;
    }

    public Task<ObservedCopy> ObserveAsync(string volume, CancellationToken cancellationToken) =>
        Task.FromResult(new ObservedCopy(Copy) { Volume = volume });

    public Task<bool> StoreIdentityAsync(IdentityUpdate update, CancellationToken cancellationToken) =>
        throw new TaskException("the disk is full");

    public Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken)
    {
        RequireQuorum();
        return Task.FromResult(Admission);
    }

    public Task<IdentifyContainersResponse> IdentifyAsync(
        IdentifyContainersRequest request, CancellationToken cancellationToken)
    {
        RequireQuorum();
        var verdicts = request.Containers.Select(
            labels => Verdicts.GetValueOrDefault(labels.TaskId) ?? new ContainerVerdict());
        return Task.FromResult(new IdentifyContainersResponse { Verdicts = { verdicts } });
    }

    private void RequireQuorum()
    {
        if (!HasQuorum)
        {
            throw new IOException("no leader");
        }
    }
}
