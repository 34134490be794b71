using Grpc.Core;

namespace SwarmOrleans.Contracts;

/// <summary>Managers raise an object's version too, for example at each step of a key rotation. That must not fail a user's update.</summary>
public static class SpecUpdates
{
    private const int MaxAttempts = 10;

    /// <summary>Sends an update, and repeats it after a version conflict as long as the stored spec is still that of <paramref name="basis"/>.</summary>
    public static async Task<TResponse> RetryAsync<TObject, TResponse>(
        TObject basis, Func<TObject, object> specOf, Func<Task<TObject>> read, Func<ObjectVersion, AsyncUnaryCall<TResponse>> update)
        where TObject : IStoreObject
    {
        for (var (attempt, current) = (1, basis); ; attempt++)
        {
            try
            {
                return await update(current.Meta.Version);
            }
            catch (RpcException e) when (attempt < MaxAttempts && ErrorInfo.Of(e)?.Reason == ErrorReason.VersionConflict)
            {
                current = await read();
                if (!specOf(current).Equals(specOf(basis)))
                {
                    throw;
                }
            }
        }
    }
}
