using Grpc.Core;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Changes what the managers remember of a project between its deployments.</summary>
internal sealed class StackMemory(CallInvoker manager)
{
    private readonly StacksRpc.StacksClient _client = new(manager);

    public Task RecordPullAsync(RecordPullRequest request, CancellationToken cancellationToken) =>
        SendAsync(_client.RecordPullAsync(request, cancellationToken: cancellationToken).ResponseAsync);

    public Task ForgetDataAsync(ForgetDataRequest request, CancellationToken cancellationToken) =>
        SendAsync(_client.ForgetDataAsync(request, cancellationToken: cancellationToken).ResponseAsync);

    private static async Task SendAsync(Task call)
    {
        try
        {
            await call;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            // A manager that has yet to be upgraded holds no tag, and remembers no data.
        }
    }
}
