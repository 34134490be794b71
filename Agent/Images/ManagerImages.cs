using Grpc.Core;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Client = SwarmOrleans.Contracts.ImageTransfers.ImageTransfersClient;

namespace SwarmOrleans.Agent.Images;

/// <summary>The image store over gRPC. Each call tries one manager after the other, on a connection that is not the session's.</summary>
/// <param name="managers">New links to all known managers.</param>
/// <param name="time">Clock.</param>
public sealed class ManagerImages(Func<IEnumerable<IManagerLink>> managers, TimeProvider time) : IImageSource
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30);

    private DateTime Deadline => time.GetUtcNow().UtcDateTime + CallTimeout;

    /// <inheritdoc />
    public Task<StoredImage> GetAsync(GetImageRequest request, CancellationToken cancellationToken) => AskAsync(
        async client => await client.GetImageAsync(request, deadline: Deadline, cancellationToken: cancellationToken),
        cancellationToken);

    /// <inheritdoc />
    public async Task<string?> FindPlatformImageAsync(GetImageRequest request, CancellationToken cancellationToken)
    {
        var found = await AskAsync(
            async client =>
                await client.FindPlatformImageAsync(request, deadline: Deadline, cancellationToken: cancellationToken),
            cancellationToken);
        return found.References.FirstOrDefault();
    }

    /// <inheritdoc />
    public Task ReadAsync(ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken)
    {
        var offset = request.Offset;
        return AskAsync(
            async client =>
            {
                using var call = client.ReadBlob(new ReadBlobRequest(request) { Offset = offset }, cancellationToken: cancellationToken);
                await foreach (var part in call.ResponseStream.ReadAllAsync(cancellationToken))
                {
                    await write(part.Data.Memory);
                    offset += part.Data.Length;
                }

                return offset;
            },
            cancellationToken);
    }

    /// <inheritdoc />
    public Task<IReadOnlyList<string>> FindUsedAsync(IEnumerable<string> references, CancellationToken cancellationToken) => AskAsync<IReadOnlyList<string>>(
        async client => (await client.FindUsedImagesAsync(new ImageReferences { References = { references } }, deadline: Deadline, cancellationToken: cancellationToken)).References,
        cancellationToken);

    private async Task<T> AskAsync<T>(Func<Client, Task<T>> call, CancellationToken cancellationToken)
    {
        var errors = new List<Status>();
        foreach (var link in managers())
        {
            await using (link)
            {
                try
                {
                    return await call(new Client(link.Invoker));
                }
                catch (RpcException e)
                {
                    cancellationToken.ThrowIfCancellationRequested();
                    errors.Add(e.Status);
                }
            }
        }

        var refusal = errors.FindIndex(status => status.StatusCode is StatusCode.NotFound or StatusCode.FailedPrecondition);
        throw refusal >= 0
            ? new TaskException(errors[refusal].Detail)
            : new TaskException($"no manager can serve the image: {string.Join("; ", errors.Select(status => status.Detail).Distinct())}", isTemporary: true);
    }
}
