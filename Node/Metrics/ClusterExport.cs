using System.Net;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.ServiceDefaults;

namespace SwarmOrleans.Daemon.Metrics;

/// <summary>Sends this node's telemetry to its manager, while the cluster's settings ask for that.</summary>
internal sealed class ClusterExport(Func<CallInvoker?> manager) : IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);

    private CancellationTokenSource? _wanted;
    private Task _running = Task.CompletedTask;

    /// <summary>Returns at once.</summary>
    public void Set(bool isWanted, string nodeName)
    {
        if (!isWanted)
        {
            _wanted?.Cancel();
            _wanted = null;
        }
        else if (_wanted is null && !Telemetry.HasEndpoint)
        {
            _wanted = new CancellationTokenSource();
            _running = RunAsync(_running, nodeName, _wanted.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _wanted?.Cancel();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RunAsync(Task earlier, string nodeName, CancellationToken cancellationToken)
    {
        await Task.Yield();
        await earlier.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        using var relay = new Relay(manager, cancellationToken);
        using var export = new RelayedExport(nodeName, relay);
        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Yield();
    }

    private sealed class Relay(Func<CallInvoker?> manager, CancellationToken stop) : HttpMessageHandler
    {
        // Exporters call this on threads of their own.
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
            SendAsync(request, cancellationToken).GetAwaiter().GetResult();

        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var batch = new TelemetryBatch
            {
                Signal = request.RequestUri!.Segments[^1],
                Body = UnsafeByteOperations.UnsafeWrap(await request.Content!.ReadAsByteArrayAsync(cancellationToken)),
            };
            var invoker = manager() ?? throw new HttpRequestException("the node has no session");
            var deadline = (TimeProvider.System.GetUtcNow() + CallTimeout).UtcDateTime;
            try
            {
                var client = new TelemetryRelay.TelemetryRelayClient(invoker);
                await client.ExportTelemetryAsync(batch, deadline: deadline, cancellationToken: stop);
                return new HttpResponseMessage(HttpStatusCode.OK);
            }
            catch (Exception e) when (e is RpcException or ObjectDisposedException)
            {
                return new HttpResponseMessage(HttpStatusCode.BadGateway);
            }
        }
    }
}
