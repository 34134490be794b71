using Grpc.Core;
using Grpc.Core.Interceptors;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>
/// Keeps a request from managers that would ignore a part of it. They cannot refuse it themselves, because they do not
/// know the fields of later versions. The managers' versions are read once: beside a read, and before a change.
/// </summary>
internal sealed class ManagerVersionCheck(CallInvoker manager) : Interceptor
{
    private readonly Lock _lock = new();
    private Task<List<Node>>? _managers;

    /// <summary>Why the request must not be sent to these managers; null if it may.</summary>
    public static string? Refusal(IEnumerable<Node> managers, object request)
    {
        var reachable = managers
            .Where(node => node.ManagerStatus?.Reachability == RaftMemberStatus.Types.Reachability.Reachable)
            .Where(ProtocolLevels.RunsSwarmd)
            .ToList();
        if (reachable.Find(node => ProtocolLevels.IsTooOld(node.Description)) is { } tooOld)
        {
            return $"manager {tooOld.Description.Hostname} runs {OldVersions.Daemon}, which this swarmctl cannot use. "
                + $"Use that version's swarmctl, or upgrade the swarm: {OldVersions.SwarmRemedy}";
        }

        if (reachable.MinBy(ProtocolLevels.Level) is not { } earliest)
        {
            return null;
        }

        var settings = SpecsIn(request).Select(spec => SpecLevels.SettingsAbove(earliest.Level(), spec));
        if (request is StartRestoreRequest { BackupOf.Length: > 0 } && earliest.Level() == ProtocolLevels.Oldest)
        {
            settings = ["--backup-of"];
        }

        return settings.FirstOrDefault(names => names.Length > 0) is { } unknown
            ? $"cannot use {unknown} while manager {earliest.Description.Hostname} runs the earlier version; "
                + "finish the upgrade with swarmctl cluster upgrade"
            : null;
    }

    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation)
    {
        var check = CheckAsync(request, context.Options);
        var started = IsRead(context.Method.Name) ? Task.FromResult(continuation(request, context)) : StartAsync();
        return new AsyncUnaryCall<TResponse>(
            ReadResponseAsync(),
            ReadHeadersAsync(),
            () => started.Result.GetStatus(),
            () => started.Result.GetTrailers(),
            DisposeCall);

        async Task<AsyncUnaryCall<TResponse>> StartAsync()
        {
            await check;
            return continuation(request, context);
        }

        async Task<TResponse> ReadResponseAsync()
        {
            await check;
            return await await started;
        }

        async Task<Metadata> ReadHeadersAsync() => await (await started).ResponseHeadersAsync;

        void DisposeCall()
        {
            if (started.IsCompletedSuccessfully)
            {
                started.Result.Dispose();
            }
        }
    }

    private static bool IsRead(string method) =>
        method.StartsWith("Get", StringComparison.Ordinal) || method.StartsWith("List", StringComparison.Ordinal);

    private static IEnumerable<ServiceSpec?> SpecsIn(object request) => request switch
    {
        CreateServiceRequest create => [create.Spec],
        UpdateServiceRequest { Intent: not ChangeIntent.Rollback } update => [update.Spec],
        DeployStackRequest deployment => [.. deployment.Services, deployment.OneOffService],
        _ => [],
    };

    private async Task CheckAsync(object request, CallOptions options)
    {
        Task<List<Node>> managers;
        lock (_lock)
        {
            // A failed reading must not hold for the later calls.
            managers = _managers = _managers is { IsCompleted: false } or { Result.Count: > 0 }
                ? _managers
                : ListManagersAsync(options);
        }

        if (Refusal(await managers, request) is { } refusal)
        {
            throw new CommandException(refusal);
        }
    }

    // Empty if the manager does not answer, or is locked. The call itself then tells the user what is wrong.
    // Without a leader it is empty too: an upgraded manager cannot have stored its new version, and nothing can change.
    private async Task<List<Node>> ListManagersAsync(CallOptions options)
    {
        var request = new ListNodesRequest { Filters = new() { Roles = { NodeRole.Manager } } };
        var stale = options.WithHeaders(new Metadata { { StaleReadNotice.Header, "allowed" } });
        try
        {
            using var call = new Contracts.Control.ControlClient(manager).ListNodesAsync(request, stale);
            var response = await call;
            return call.GetTrailers().Get(StaleReadNotice.Header) is null ? [.. response.Nodes] : [];
        }
        catch (RpcException)
        {
            return [];
        }
    }
}
