using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Examining;

/// <summary>Examines this node when its manager asks for it: disk, clock, certificate, engine, and the ways to managers and other nodes.</summary>
/// <param name="executor">Runs the tasks.</param>
/// <param name="security">The node's identity.</param>
/// <param name="directory">A directory on the disk of its state.</param>
/// <param name="overlay">Null on a node without overlay networking.</param>
/// <param name="random">Spreads the examinations of many nodes.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Told of what goes wrong.</param>
public sealed partial class NodeExaminer(IExecutor executor, SecurityConfig security, string directory, OverlayNetworking? overlay, Random random, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal _ordered = new();
    private readonly DiskFlush _disk = new(directory, time);
    private SessionMessage? _order;

    /// <summary>Hears an order, if there is one in the message.</summary>
    internal void Observe(SessionMessage message)
    {
        if (message.Examination is not null)
        {
            Volatile.Write(ref _order, message);
            _ordered.Set();
        }
    }

    /// <summary>Follows orders of one session until cancelled.</summary>
    /// <param name="manager">Calls to the manager of the session.</param>
    /// <param name="cancellationToken">Ends it.</param>
    internal async Task RunAsync(CallInvoker manager, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _ordered.WaitAsync(cancellationToken);
            if (Interlocked.Exchange(ref _order, null) is not { } message)
            {
                continue;
            }

            var order = message.Examination;
            await time.DelayAsync((order.Spread?.ToTimeSpan() ?? TimeSpan.Zero) * random.NextDouble(), cancellationToken);
            try
            {
                var examination = await ExamineAsync(order, message.Managers.Select(m => m.Peer), manager, cancellationToken);
                await new Doctor.DoctorClient(manager).ReportAsync(
                    new ReportRequest { OrderId = order.Id, Examination = examination }, deadline: TimeProvider.System.GetUtcNow().UtcDateTime + CheckTimeout, cancellationToken: cancellationToken);
            }
#pragma warning disable CA1031 // Whoever has asked is told that the node is silent. No task depends on it.
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                LogFailure(logger, e.Message);
            }
        }
    }

    private async Task<NodeExamination> ExamineAsync(ExaminationOrder order, IEnumerable<Peer> managers, CallInvoker manager, CancellationToken cancellationToken)
    {
        var examination = new NodeExamination
        {
            Version = BuildVersion.Text,
            CertificateExpiry = Timestamp.FromDateTime(security.Current.Certificate.NotAfter.ToUniversalTime()),
            Session = new Way(),
        };

        // What a manager measures itself is not measured twice.
        var isManager = security.Current.Self.Role == NodeRole.Manager;
        await Task.WhenAll(
            new WayProbe(time).MeasureAsync(manager, examination.Session, cancellationToken),
            DescribeEngineAsync(examination, cancellationToken),
            overlay?.DiagnoseAsync(examination, order.Seed, cancellationToken) ?? Task.CompletedTask,
            isManager ? Task.CompletedTask : MeasureDiskAsync(examination, cancellationToken),
            isManager ? Task.CompletedTask : TryManagersAsync(examination, managers, cancellationToken));
        return examination;
    }

    private async Task DescribeEngineAsync(NodeExamination examination, CancellationToken cancellationToken)
    {
        try
        {
            examination.Engine = (await executor.DescribeAsync(cancellationToken).WaitAsync(CheckTimeout, time, cancellationToken)).Engine?.EngineVersion ?? "";
        }
        catch (TaskException e)
        {
            examination.EngineProblem = e.Message;
        }
        catch (TimeoutException)
        {
            examination.EngineProblem = $"no answer within {CheckTimeout.TotalSeconds:0} s";
        }
    }

    private async Task MeasureDiskAsync(NodeExamination examination, CancellationToken cancellationToken)
    {
        try
        {
            examination.DiskFlush = Duration.FromTimeSpan(await _disk.MeasureAsync(CheckTimeout, cancellationToken));
        }
        catch (IOException e)
        {
            examination.DiskProblem = e.Message;
        }
    }

    private async Task TryManagersAsync(NodeExamination examination, IEnumerable<Peer> managers, CancellationToken cancellationToken)
    {
        var (ways, mtu) = await ManagerPorts.TryAsync(managers, time, cancellationToken);
        examination.Managers.AddRange(ways);
        examination.Mtu = mtu;
    }

    [LoggerMessage(6401, LogLevel.Warning, "the node could not examine itself, or not report it: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
