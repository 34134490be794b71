using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Monitoring;

/// <summary>Runs diagnostic checks at the manager's request: disk, clock, certificate, engine, and connectivity to managers and other nodes.</summary>
/// <param name="executor">Runs the tasks.</param>
/// <param name="security">The node's identity.</param>
/// <param name="directory">A directory on the disk of its state.</param>
/// <param name="overlay">Null on a node without overlay networking.</param>
/// <param name="random">Source of the start jitter.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Logs failures.</param>
public sealed partial class NodeDiagnostics(IExecutor executor, SecurityConfig security, string directory, OverlayNetworking? overlay, Random random, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal _ordered = new();
    private readonly DiskFlush _disk = new(directory, time);
    private readonly HostChecks _host = new(root: "");
    private readonly ReplacedBinds _binds = new(HostSources.Local, "/proc");
    private readonly CollationWatch _collations = new(executor.ReadCollationsAsync, time);
    private SessionMessage? _order;

    /// <summary>Queues the message's diagnostic request, if any.</summary>
    internal void Observe(SessionMessage message)
    {
        if (message.Examination is not null)
        {
            Volatile.Write(ref _order, message);
            _ordered.Set();
        }
    }

    /// <summary>Handles the diagnostic requests of one session until cancelled.</summary>
    /// <param name="manager">Calls to the manager of the session.</param>
    /// <param name="sweeper">Knows the containers that are left alone; null for an executor without containers.</param>
    /// <param name="worker">Has the tasks.</param>
    /// <param name="cancellationToken">Stops the loop.</param>
    internal async Task RunAsync(
        CallInvoker manager, LeftoverSweeper? sweeper, Worker? worker, CancellationToken cancellationToken)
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
                var foreign = ListForeignAsync(sweeper, cancellationToken);
                var binds = Task.Run(
                    () => _binds.FindAsync(worker?.ServiceTasks() ?? [], withFiles: false, cancellationToken),
                    cancellationToken);
                var running = (worker?.ServiceTasks() ?? []).Where(task => task.Status.State == TaskState.Running);
                var collations = _collations.FindMismatchesAsync([.. running.Select(t => t.Task)], cancellationToken);
                var report = await RunChecksAsync(order, message.Managers.Select(m => m.Peer), manager, cancellationToken);
                report.ForeignContainers.AddRange(await foreign);
                report.CollationMismatches.AddRange(await collations);
                if (await binds.WithinAsync(CheckTimeout, time, cancellationToken))
                {
                    report.ReplacedBinds.AddRange(await binds);
                }

                await new Doctor.DoctorClient(manager).ReportAsync(
                    new ReportRequest { OrderId = order.Id, Examination = report }, deadline: TimeProvider.System.GetUtcNow().UtcDateTime + CheckTimeout, cancellationToken: cancellationToken);
            }
#pragma warning disable CA1031 // The manager reports a timeout for this node. No task depends on the checks.
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
            {
                LogFailure(logger, e.Message);
            }
        }
    }

    private async Task<NodeExamination> RunChecksAsync(ExaminationOrder order, IEnumerable<Peer> managers, CallInvoker manager, CancellationToken cancellationToken)
    {
        var report = new NodeExamination
        {
            Version = BuildVersion.WithCommit,
            CertificateExpiry = Timestamp.FromDateTime(security.Current.Certificate.NotAfter.ToUniversalTime()),
            Session = new Way(),
            NeedsReboot = _host.NeedsReboot(),
            LacksIpForwarding = overlay is not null && _host.LacksIpForwarding(),
            ResticProblem = await ResticRepositories.FindProblemAsync(cancellationToken),
        };

        // A manager's own report already covers its disk and its connectivity to other managers.
        var isManager = security.Current.Self.Role == NodeRole.Manager;
        await Task.WhenAll(
            new WayProbe(time).MeasureAsync(manager, report.Session, cancellationToken),
            DescribeEngineAsync(report, cancellationToken),
            overlay?.DiagnoseAsync(report, order.Seed, cancellationToken) ?? Task.CompletedTask,
            isManager ? Task.CompletedTask : MeasureDiskAsync(report, order.IsRoutine, cancellationToken),
            isManager ? Task.CompletedTask : TryManagersAsync(report, managers, cancellationToken));
        return report;
    }

    private async Task DescribeEngineAsync(NodeExamination report, CancellationToken cancellationToken)
    {
        try
        {
            report.Engine = (await executor.DescribeAsync(cancellationToken).WaitAsync(CheckTimeout, time, cancellationToken)).Engine?.EngineVersion ?? "";
        }
        catch (TaskException e)
        {
            report.EngineProblem = e.Message;
        }
        catch (TimeoutException)
        {
            report.EngineProblem = $"no response within {CheckTimeout.TotalSeconds:0} s";
        }
    }

    private async Task<IReadOnlyList<ForeignContainer>> ListForeignAsync(
        LeftoverSweeper? sweeper, CancellationToken cancellationToken)
    {
        try
        {
            return sweeper is null
                ? []
                : await sweeper.ListForeignAsync(cancellationToken).WaitAsync(CheckTimeout, time, cancellationToken);
        }
        catch (Exception e) when (e is TaskException or TimeoutException)
        {
            // The checks of the engine and of the managers report the cause.
            return [];
        }
    }

    private async Task MeasureDiskAsync(NodeExamination report, bool isRoutine, CancellationToken cancellationToken)
    {
        try
        {
            var flush = isRoutine
                ? await _disk.RecheckAsync(CheckTimeout, cancellationToken)
                : await _disk.MeasureAsync(CheckTimeout, cancellationToken);
            report.DiskFlush = flush?.ToDuration();
        }
        catch (IOException e)
        {
            report.DiskProblem = e.Message;
        }
    }

    private async Task TryManagersAsync(NodeExamination report, IEnumerable<Peer> managers, CancellationToken cancellationToken)
    {
        var dialed = managers.Select(m => new Peer { NodeId = m.NodeId, Addr = security.Paths.Resolve(m.Addr) });
        var (paths, mtu) = await ManagerPorts.TryAsync(dialed, time, cancellationToken);
        report.Managers.AddRange(paths);
        report.Mtu = mtu;
    }

    [LoggerMessage(6401, LogLevel.Warning, "cannot run or report diagnostic checks: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
