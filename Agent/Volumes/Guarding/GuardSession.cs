using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Asks the manager of the agent's present session. Every failure is a temporary <see cref="TaskException"/>.
/// </summary>
internal sealed class GuardSession(TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(15);

    private IGuardClient? _client;

    /// <summary>Null between sessions.</summary>
    public void Use(IGuardClient? client) => Volatile.Write(ref _client, client);

    public Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken) =>
        CallAsync((client, stop) => client.AdmitAsync(request, stop), cancellationToken);

    /// <summary>Verdicts by container id. There are none for standalone containers.</summary>
    public async Task<Dictionary<string, ContainerVerdict>> IdentifyAsync(
        IEnumerable<EngineContainer> containers, CancellationToken cancellationToken)
    {
        var verdicts = new Dictionary<string, ContainerVerdict>();
        var tasks = containers.Where(container => container.Task is not null).ToList();
        if (tasks.Count == 0)
        {
            return verdicts;
        }

        var request = new IdentifyContainersRequest { Containers = { tasks.Select(container => container.Task) } };
        var response = await CallAsync((client, stop) => client.IdentifyAsync(request, stop), cancellationToken);
        foreach (var (container, verdict) in tasks.Zip(response.Verdicts))
        {
            verdicts[container.Id] = container.IsMislabelled ? new ContainerVerdict() : verdict;
        }

        return verdicts;
    }

    private async Task<T> CallAsync<T>(
        Func<IGuardClient, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        var client = Volatile.Read(ref _client);
        if (client is null)
        {
            throw new TaskException("the agent has no session with a manager", isTemporary: true);
        }

        using var timeout = new CancellationTokenSource(CallTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return await call(client, either.Token);
        }
        catch (Exception e)
            when (e is RpcException or IOException or ObjectDisposedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var cause = e is RpcException rpc ? rpc.Status.Detail : e.Message;
            var message = timeout.IsCancellationRequested
                ? "the manager timed out"
                : $"the manager did not answer: {cause}";
            throw new TaskException(message, isTemporary: true, inner: e);
        }
    }
}
