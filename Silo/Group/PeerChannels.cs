using System.Collections.Concurrent;
using Grpc.Core;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using HealthRpc = SwarmOrleans.Contracts.Health;

namespace SwarmOrleans.Silo.Group;

/// <summary>One gRPC channel to each manager, made when first needed.</summary>
public sealed class PeerChannels(SecurityConfig security) : IDisposable
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, GrpcChannel> _channels = new();

    /// <summary>Calls to the manager at host:port.</summary>
    public CallInvoker To(string address) => _channels.GetOrAdd(address, Create).CreateCallInvoker();

    /// <summary>True when a manager answers at host:port within five seconds.</summary>
    public async Task<bool> AnswersAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            await new HealthRpc.HealthClient(To(address)).CheckAsync(
                new HealthCheckRequest(), deadline: TimeProvider.System.GetUtcNow().UtcDateTime + AnswerTimeout, cancellationToken: cancellationToken);
            return true;
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        foreach (var channel in _channels.Values)
        {
            channel.Dispose();
        }
    }

    private GrpcChannel Create(string address) => GrpcChannel.ForAddress(
        $"https://{address}",
        new GrpcChannelOptions
        {
            HttpHandler = security.CreateHandler(),
            DisposeHttpClient = true,
            MaxReceiveMessageSize = null,
            MaxSendMessageSize = null,
        });
}
