using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Csi;

/// <summary>A channel to one plugin. Calls have a timeout, and fail with <see cref="CsiException"/>.</summary>
internal sealed class CsiConnection(CsiEndpoint endpoint, TimeProvider time) : IDisposable
{
    private const int MaxErrorLength = 1024;

    // The NFS and SMB plugins give up a mount after 110 seconds, and only their own error says why.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(3);

    public CsiEndpoint Endpoint => endpoint;

    public GrpcChannel Channel { get; } = Open(endpoint.Socket);

    public async Task<TResponse> CallAsync<TRequest, TResponse>(
        Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> method, TRequest request, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        try
        {
            using var call = method(request, new CallOptions(deadline: time.GetUtcNow().UtcDateTime + (timeout ?? CallTimeout), cancellationToken: cancellationToken));
            return await call;
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var detail = e.Status.DebugException is HttpRequestException ? $"no connection to {endpoint.Socket}" : e.Status.Detail;
            throw new CsiException($"CSI plugin {endpoint.Name}: {e.StatusCode}: {detail[..Math.Min(detail.Length, MaxErrorLength)]}", e.StatusCode);
        }
    }

    /// <summary>For calls that undo something: a volume that no longer exists counts as success.</summary>
    public async Task UndoAsync<TRequest, TResponse>(Func<TRequest, CallOptions, AsyncUnaryCall<TResponse>> method, TRequest request, CancellationToken cancellationToken)
    {
        try
        {
            await CallAsync(method, request, cancellationToken);
        }
        catch (CsiException e) when (e.Code == StatusCode.NotFound)
        {
            // Nothing is left to undo.
        }
    }

    public void Dispose() => Channel.Dispose();

    private static GrpcChannel Open(string socket)
    {
        var handler = UnixSocketHandler.To(socket);
        return GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions { HttpHandler = handler, DisposeHttpClient = true });
    }
}
