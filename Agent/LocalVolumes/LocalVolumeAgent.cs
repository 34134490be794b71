using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.LocalVolumes;

/// <summary>Reports the node's named volumes to the managers, and serves their requests about them.</summary>
public sealed partial class LocalVolumeAgent : IDisposable
{
    // An unchanged list is sent again now and then, because reports and operations can overtake each other.
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(100);

    private readonly IEngineVolumes _engine;
    private readonly StagingArea _staging;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private string _lastError = "";

    internal LocalVolumeAgent(IEngineVolumes engine, string nodeId, TimeProvider time, ILogger logger) =>
        (_engine, _staging, _time, _logger) = (engine, new StagingArea(engine, nodeId), time, logger);

    /// <summary>The handler of <see cref="VolumeStreams.Protocol"/>.</summary>
    public Task ServeAsync(NodeStream stream, CancellationToken cancellationToken) => new VolumeServer(_engine, _staging, _time).ServeAsync(stream, cancellationToken);

    /// <summary>Reports for the duration of one session.</summary>
    public async Task ReportAsync(CallInvoker manager, CancellationToken cancellationToken)
    {
        (VolumeInventory? Inventory, long At) last = default;
        while (true)
        {
            try
            {
                var all = await _engine.ListAsync(cancellationToken);
                var inventory = new VolumeInventory { Local = { all.Local.Where(name => !StagingArea.IsStaging(name)) }, Remote = { all.Remote } };
                if (!inventory.Equals(last.Inventory) || _time.GetElapsedTime(last.At) >= RefreshInterval)
                {
                    last = default;
                    await new LocalVolumeControl.LocalVolumeControlClient(manager).ReportLocalVolumesAsync(inventory, cancellationToken: cancellationToken);
                    last = (inventory, _time.GetTimestamp());
                }

                await _staging.RemoveAbandonedAsync(all.Local, cancellationToken);
                _lastError = "";
                await Task.Delay(MinInterval, _time, cancellationToken);
                await _engine.WaitForChangeAsync(RefreshInterval, cancellationToken);
            }
            catch (Exception e) when (e is RpcException or TaskException && !cancellationToken.IsCancellationRequested)
            {
                // Older managers, elections and engine restarts pass by themselves.
                if (e is RpcException { StatusCode: StatusCode.InvalidArgument } or TaskException { IsTemporary: false } && e.Message != _lastError)
                {
                    LogReportFailed(_lastError = e.Message);
                }

                await Task.Delay(RetryInterval, _time, cancellationToken);
            }
        }
    }

    /// <inheritdoc />
    public void Dispose() => (_engine as IDisposable)?.Dispose();

    [LoggerMessage(6702, LogLevel.Warning, "cannot report the node's volumes: {Reason}")]
    private partial void LogReportFailed(string reason);
}
