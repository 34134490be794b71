using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi;

/// <summary>
/// A service that is removed keeps its name and ports until its tasks have stopped. Clients of an engine expect them to be free at once: what
/// is refused while a service is leaving is tried again until it has left.
/// </summary>
internal sealed class Departures(SwarmClients swarm, TimeProvider time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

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
                if (time.GetElapsedTime(began) > RemovalTimeout || !await IsAnyLeavingAsync(cancellationToken))
                {
                    throw;
                }
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    private async Task<bool> IsAnyLeavingAsync(CancellationToken cancellationToken) =>
        (await swarm.Control.ListServicesAsync(new ListServicesRequest(), cancellationToken: cancellationToken)).Services.Any(s => s.PendingDelete);
}
