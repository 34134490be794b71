using System.Runtime.CompilerServices;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;
using WatchRpc = SwarmOrleans.Contracts.Watch;

namespace SwarmOrleans.Client;

/// <summary>A swarm, through a manager's control socket or mTLS. All members may be called from several threads.</summary>
public sealed class SwarmClient : IDisposable
{
    private readonly GrpcChannel _channel;

    /// <summary>Opens a control socket; the first call connects.</summary>
    /// <param name="socket">Its path; unless given, that in the variable SWARM_SOCKET, or else /var/run/swarmd.sock.</param>
    public SwarmClient(string? socket = null)
        : this("http://localhost", UnixSocketHandler.To(socket ?? (Environment.GetEnvironmentVariable("SWARM_SOCKET") is { Length: > 0 } path ? path : "/var/run/swarmd.sock")))
    {
    }

    /// <summary>Uses mTLS. Each new connection goes to the first manager that answers; a call in progress fails with its manager.</summary>
    /// <param name="managers">Remote API addresses, as HOST or HOST:PORT.</param>
    /// <param name="loginDirectory">The directory that <c>swarmctl login create</c> wrote.</param>
    /// <exception cref="FormatException">An address or a file is invalid.</exception>
    /// <exception cref="IOException">A file is missing.</exception>
    public SwarmClient(IEnumerable<string> managers, string loginDirectory)
        : this($"https://{LoginConnector.ServerName}", new LoginConnector(managers, loginDirectory).CreateHandler())
    {
    }

    private SwarmClient(string address, SocketsHttpHandler handler)
    {
        _channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions
        {
            MaxReceiveMessageSize = null,
            DisposeHttpClient = true,
            HttpHandler = handler,
        });
        Control = new ControlRpc.ControlClient(_channel);
    }

    /// <summary>Every call of the control API, for what has no method here.</summary>
    public ControlRpc.ControlClient Control { get; }

    /// <summary>Creates a service; its tasks start afterwards.</summary>
    /// <exception cref="RpcException">The spec is not valid: the status names field and rule.</exception>
    public async Task<Service> CreateServiceAsync(ServiceSpec spec, CancellationToken cancellationToken = default) =>
        (await Control.CreateServiceAsync(new CreateServiceRequest { Spec = spec }, cancellationToken: cancellationToken)).Service;

    /// <summary>The service of that name; null when there is none.</summary>
    public async Task<Service?> FindServiceAsync(string name, CancellationToken cancellationToken = default)
    {
        var named = new ListServicesRequest { Filters = new ListServicesRequest.Types.Filters { Names = { name } } };
        return (await Control.ListServicesAsync(named, cancellationToken: cancellationToken)).Services.FirstOrDefault();
    }

    /// <summary>All services.</summary>
    public async Task<IReadOnlyList<Service>> ListServicesAsync(CancellationToken cancellationToken = default) =>
        (await Control.ListServicesAsync(new ListServicesRequest(), cancellationToken: cancellationToken)).Services;

    /// <summary>Changes a service; its tasks are replaced as its update settings say.</summary>
    /// <param name="service">As it was read, with another spec.</param>
    /// <param name="cancellationToken">Gives up waiting for the answer.</param>
    /// <exception cref="RpcException">It has been changed since it was read, or the spec is not valid.</exception>
    public async Task<Service> UpdateServiceAsync(Service service, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(service);
        var request = new UpdateServiceRequest { ServiceId = service.Id, ServiceVersion = service.Meta.Version, Spec = service.Spec };
        return (await Control.UpdateServiceAsync(request, cancellationToken: cancellationToken)).Service;
    }

    /// <summary>Removes a service and stops its tasks.</summary>
    public async Task RemoveServiceAsync(string serviceId, CancellationToken cancellationToken = default) =>
        await Control.RemoveServiceAsync(new RemoveServiceRequest { ServiceId = serviceId }, cancellationToken: cancellationToken);

    /// <summary>Changes of the swarm from now on, until cancelled.</summary>
    /// <param name="kind">What to watch: node, service, task, network, secret, config or cluster.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async IAsyncEnumerable<WatchMessage.Types.Event> WatchAsync(string kind, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        const WatchActionKind All = WatchActionKind.WatchActionCreate | WatchActionKind.WatchActionUpdate | WatchActionKind.WatchActionRemove;
        var request = new WatchRequest { Entries = { new WatchRequest.Types.WatchEntry { Kind = kind, Action = All } } };
        using var call = new WatchRpc.WatchClient(_channel).Watch(request, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            foreach (var change in message.Events)
            {
                yield return change;
            }
        }
    }

    /// <summary>What the tasks of a service have written.</summary>
    /// <param name="serviceId">The service.</param>
    /// <param name="follow">Go on with what they will write, until cancelled.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public async IAsyncEnumerable<LogMessage> ReadLogsAsync(
        string serviceId, bool follow = false, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var request = new SubscribeLogsRequest
        {
            Selector = new LogSelector { ServiceIds = { serviceId } },
            Options = new LogSubscriptionOptions { Follow = follow },
        };
        using var call = new Logs.LogsClient(_channel).SubscribeLogs(request, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            foreach (var line in message.Messages)
            {
                yield return line;
            }
        }
    }

    /// <inheritdoc />
    public void Dispose() => _channel.Dispose();
}
