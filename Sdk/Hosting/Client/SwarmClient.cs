using System.Net.Sockets;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Hosting.Client;

/// <summary>Asks whichever manager answers, and keeps the swarm's own socket pointing to it.</summary>
internal sealed class SwarmClient(SwarmResource swarm) : IDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, GrpcChannel> _channels = [];
    private readonly Lock _lock = new();
    private SwarmNodeResource? _contact;

    /// <summary>The nodes by their names, as the managers see them; null while no manager answers.</summary>
    public Task<IReadOnlyDictionary<string, SwarmNodeView>?> NodesAsync(CancellationToken cancellationToken) => AskAsync(
        async (manager, options) =>
        {
            var nodes = (await manager.ListNodesAsync(new ListNodesRequest(), options)).Nodes;
            var running = new ListTasksRequest { Filters = new ListTasksRequest.Types.Filters { DesiredStates = { TaskState.Running } } };
            var tasks = (await manager.ListTasksAsync(running, options)).Tasks
                .Where(t => t.IsServing() && !t.Lost)
                .CountBy(t => t.NodeId)
                .ToDictionary();
            var views = new Dictionary<string, SwarmNodeView>();
            foreach (var node in nodes.OrderBy(n => n.Status?.State == NodeStatus.Types.State.Ready))
            {
                // A node that joined anew has its old row too: the one that is ready counts.
                views[node.Description?.Hostname ?? ""] = new SwarmNodeView(
                    node.Role,
                    node.Status?.State ?? NodeStatus.Types.State.Unknown,
                    node.Spec.Availability,
                    node.ManagerStatus?.Leader == true,
                    tasks.GetValueOrDefault(node.Id));
            }

            return (IReadOnlyDictionary<string, SwarmNodeView>)views;
        },
        cancellationToken);

    /// <summary>The tokens that nodes join with; null while no manager answers.</summary>
    public Task<JoinTokens?> JoinTokensAsync(CancellationToken cancellationToken) => AskAsync(
        async (manager, options) => (await manager.ListClustersAsync(new ListClustersRequest(), options)).Clusters.FirstOrDefault()?.RootCa?.JoinTokens,
        cancellationToken);

    /// <summary>How many tasks a service should have and how many run; null when there is no such service or no manager answers.</summary>
    public async Task<(ulong Desired, ulong Running)?> TasksAsync(string service, CancellationToken cancellationToken)
    {
        var status = await AskAsync(
            async (manager, options) =>
            {
                var named = new ListServicesRequest { Filters = new ListServicesRequest.Types.Filters { Names = { service } } };
                return (await manager.ListServicesAsync(named, options)).Services.FirstOrDefault() is { } found
                    ? (await manager.ListServiceStatusesAsync(new ListServiceStatusesRequest { Services = { found.Id } }, options)).Statuses.FirstOrDefault()
                    : null;
            },
            cancellationToken);
        return status is null ? null : (status.DesiredTasks, status.RunningTasks);
    }

    /// <summary>Whether tasks are processes; null if no manager responds.</summary>
    public async Task<bool?> RunsProcessesAsync(CancellationToken cancellationToken) =>
        (await AskAsync(async (manager, options) => await manager.ListNodesAsync(new ListNodesRequest(), options), cancellationToken))?.Nodes.Any(n => n.Description.RunsProcesses());

    /// <summary>All services, and what is wrong with them; null while no manager answers.</summary>
    public Task<ServiceList?> ServicesAsync(CancellationToken cancellationToken) =>
        CallAsync(ServiceList.ReadAsync, cancellationToken);

    /// <summary>Null if there is no such task, or no manager answers.</summary>
    public Task<SwarmTask?> TaskAsync(string id, CancellationToken cancellationToken) => AskAsync(
        async (manager, options) => (await manager.GetTaskAsync(new() { TaskId = id }, options)).Task,
        cancellationToken);

    /// <summary>Subscribes at the manager that answered last.</summary>
    public AsyncServerStreamingCall<SubscribeLogsMessage> SubscribeLogs(
        SubscribeLogsRequest request, CancellationToken cancellationToken)
    {
        var channel = ChannelTo((_contact ?? swarm.Nodes[0]).Socket);
        return new Logs.LogsClient(channel).SubscribeLogs(request, cancellationToken: cancellationToken);
    }

    /// <summary>Closes the connections.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            foreach (var channel in _channels.Values)
            {
                channel.Dispose();
            }
        }
    }

    private Task<T?> AskAsync<T>(
        Func<ControlRpc.ControlClient, CallOptions, Task<T>> ask, CancellationToken cancellationToken)
        where T : class? =>
        CallAsync((channel, options) => ask(new ControlRpc.ControlClient(channel), options), cancellationToken);

    // The one that answered last is asked first.
    private async Task<T?> CallAsync<T>(
        Func<ChannelBase, CallOptions, Task<T>> ask, CancellationToken cancellationToken)
        where T : class?
    {
        foreach (var manager in swarm.Nodes.OrderBy(n => n != _contact).Where(n => File.Exists(n.Socket)))
        {
            try
            {
                var options = new CallOptions(deadline: DateTime.UtcNow + CallTimeout, cancellationToken: cancellationToken);
                var answer = await ask(ChannelTo(manager.Socket), options);
                PointTo(manager);
                return answer;
            }
            catch (Exception e) when (e is RpcException or IOException && !cancellationToken.IsCancellationRequested)
            {
                // The next one may be better.
            }
        }

        cancellationToken.ThrowIfCancellationRequested();
        return null;
    }

    private void PointTo(SwarmNodeResource manager)
    {
        if (Interlocked.Exchange(ref _contact, manager) == manager)
        {
            return;
        }

        // Relative, so that it holds in a container too; replaced in one step, so that it is always there.
        var link = $"{swarm.Socket}.{Path.GetRandomFileName()}";
        File.CreateSymbolicLink(link, Path.GetFileName(manager.Socket));
        File.Move(link, swarm.Socket, overwrite: true);
    }

    private GrpcChannel ChannelTo(string socket)
    {
        lock (_lock)
        {
            return _channels.TryGetValue(socket, out var channel) ? channel : _channels[socket] = Connect(socket);
        }
    }

    private static GrpcChannel Connect(string path) => GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
    {
        MaxReceiveMessageSize = null,
        DisposeHttpClient = true,
        HttpHandler = new SocketsHttpHandler
        {
            UseProxy = false,
            ConnectCallback = async (_, cancellationToken) =>
            {
                var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
                try
                {
                    await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken);
                    return new NetworkStream(socket, ownsSocket: true);
                }
                catch
                {
                    socket.Dispose();
                    throw;
                }
            },
        },
    });
}
