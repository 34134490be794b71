using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.Lifecycle;

/// <summary>Asks an agent on a stream.</summary>
internal sealed class TaskInspector(NodeStreamBroker streams, TimeProvider time) : ITaskInspector
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    public async Task<TaskInspection> InspectAsync(SwarmTask task)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        try
        {
            using var stream = await streams.OpenAsync(task.NodeId, StreamNames.LiveTask, timeout.Token);
            await stream.SendAsync(new LiveTaskRequest { TaskId = task.Id }, timeout.Token);
            return await stream.ReceiveAsync<TaskInspection>(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            var node = streams.PeerName(task.NodeId);
            throw new NodeStreamException($"{node} did not respond within {Timeout.TotalSeconds} s", isTransient: true);
        }
    }
}
