using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi;

/// <summary>
/// A removed service holds its name and ports until its tasks stop, but Docker clients expect them to be free immediately. Conflicting requests are retried
/// while a removal is pending.
/// </summary>
internal sealed class PendingRemovals(SwarmClients swarm, TimeProvider time)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    // As long as an engine takes for any request.
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(20);

    public async Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (RpcException e) when (ErrorInfo.Of(e)?.Reason is ErrorReason.ServiceNameInUse or ErrorReason.InUse)
            {
                if (time.GetElapsedTime(began) > RemovalTimeout || !await HasPendingRemovalAsync(cancellationToken))
                {
                    throw;
                }
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }
    }

    private async Task<bool> HasPendingRemovalAsync(CancellationToken cancellationToken) =>
        (await swarm.Control.ListServicesAsync(new ListServicesRequest(), cancellationToken: cancellationToken)).Services.Any(s => s.PendingDelete);
}
