using Grpc.Net.Client;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>A client at a manager's control socket, for what starting a program each time would make slow.</summary>
internal sealed class ControlConnection : IDisposable
{
    private readonly GrpcChannel _channel;

    private ControlConnection(GrpcChannel channel) => _channel = channel;

    public Contracts.Control.ControlClient Client => new(_channel);

    public static ControlConnection Open(string socketPath) => new(GrpcChannel.ForAddress("http://localhost", new GrpcChannelOptions
    {
        DisposeHttpClient = true,
        MaxReceiveMessageSize = null,
        HttpHandler = UnixSocketHandler.To(socketPath),
    }));

    public async Task<int> TasksAsync() => (await Client.ListTasksAsync(new ListTasksRequest())).Tasks.Count;

    public async Task<int> ConfigsAsync() => (await Client.ListConfigsAsync(new ListConfigsRequest())).Configs.Count;

    /// <summary>Creates a config of 300 bytes.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="timeout">Fails with DEADLINE_EXCEEDED after this time; null to wait for as long as the manager does.</param>
    public async Task WriteAsync(string name, TimeSpan? timeout = null) => await Client.CreateConfigAsync(
        new CreateConfigRequest
        {
            Spec = new ConfigSpec { Annotations = new Annotations { Name = name }, Data = Google.Protobuf.ByteString.CopyFrom(new byte[300]) },
        },
        deadline: timeout is { } limit ? DateTime.UtcNow + limit : null);

    public void Dispose() => _channel.Dispose();
}
