using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Monitoring;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Diagnosing;

/// <summary>Runs diagnostic checks on managers and nodes, and reports findings with remedies.</summary>
internal sealed class DoctorService(
    ISwarmStore store,
    PeerChannels peers,
    DispatcherCore agents,
    IngressDiagnostics ingress,
    ProblemMonitor monitor,
    ProblemList problems,
    ManagerOptions options) : Doctor.DoctorBase
{
    // A manager that reaches no other waits for each of them, all at once, and for its nodes.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan DiskTimeout = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time = options.TimeProvider;
    private readonly DiskFlush _disk = new(options.State.Path, options.TimeProvider);

    /// <inheritdoc />
    public override async Task<Diagnosis> Diagnose(DiagnoseRequest request, ServerCallContext context)
    {
        var view = store.Current;
        var order = new ExamineRequest { Seed = (ulong)_time.GetUtcNow().Ticks };
        var routes = ingress.FindAsync(context.CancellationToken);
        var refreshing = monitor.RefreshAsync(context.CancellationToken);
        var reports = await Task.WhenAll(
            view.All<Manager>().OrderBy(m => m.Id, StringComparer.Ordinal).Select(m => DiagnoseManagerAsync(m, order, context.CancellationToken)));
        var diagnosis = new Diagnosis { Managers = { reports.OfType<Examination>() } };
        diagnosis.Nodes.AddRange(NodeReports.Of(view, diagnosis.Managers));
        diagnosis.Findings.AddRange(Findings.Of(diagnosis.Managers, diagnosis.Nodes, view.All<Node>(), _time.GetUtcNow()));
        diagnosis.Findings.AddRange(GossipFault.Findings(view));
        diagnosis.Findings.AddRange(GuardFindings.Of(view, diagnosis.Nodes));
        diagnosis.Findings.AddRange(await routes);
        await refreshing;
        ProblemFindings.AddTo(diagnosis, [.. problems.List().Take(ProblemService.MaxProblems)]);
        return diagnosis;
    }

    /// <inheritdoc />
    public override Task<Examination> Examine(ExamineRequest request, ServerCallContext context) => DiagnoseSelfAsync(request, context.CancellationToken);

    /// <inheritdoc />
    public override Task<ProbeResponse> Probe(ProbeRequest request, ServerCallContext context) =>
        Task.FromResult(new ProbeResponse { Time = Timestamp.FromDateTimeOffset(_time.GetUtcNow()) });

    /// <inheritdoc />
    public override Task<ReportResponse> Report(ReportRequest request, ServerCallContext context) => AgentCalls.AnswerAsync(() =>
    {
        var report = AgentInput.Clean(request.Examination);
        report.Session = new Way(report.Session ?? new Way()) { NodeId = store.ManagerId, Hostname = options.Hostname, Addr = options.AdvertiseRemoteApi.ToString() };
        agents.ReportDiagnostics(CallerContext.NodeIdOf(context, options.Security), request.OrderId, report);
        return Task.FromResult(new ReportResponse());
    });

    // Returns null for an unreachable manager, which the other managers report.
    private async Task<Examination?> DiagnoseManagerAsync(Manager manager, ExamineRequest request, CancellationToken cancellationToken)
    {
        if (manager.Id == store.ManagerId)
        {
            return await DiagnoseSelfAsync(request, cancellationToken);
        }

        try
        {
            var timeout = AgentDiagnostics.TimeoutFor(store.Current.Count<Node>()) + CallTimeout;
            return await new Doctor.DoctorClient(peers.To(manager.Addr)).ExamineAsync(
                request, deadline: TimeProvider.System.GetUtcNow().UtcDateTime + timeout, cancellationToken: cancellationToken);
        }
        catch (RpcException) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<Examination> DiagnoseSelfAsync(ExamineRequest request, CancellationToken cancellationToken)
    {
        var (view, flush, nodes) = (store.Current, _disk.MeasureAsync(DiskTimeout, cancellationToken), agents.DiagnoseNodesAsync(request.Seed, cancellationToken));
        var paths = await Task.WhenAll(view.All<Manager>().Where(m => m.Id != store.ManagerId).OrderBy(m => m.Id, StringComparer.Ordinal).Select(async manager =>
        {
            var path = new Way { NodeId = manager.Id, Hostname = view.Find<Node>(manager.Id)?.Description?.Hostname ?? "", Addr = manager.Addr };
            await new WayProbe(_time).MeasureAsync(peers.To(manager.Addr), path, cancellationToken);
            return path;
        }));
        var report = new Examination
        {
            NodeId = store.ManagerId,
            Hostname = options.Hostname,
            Version = BuildVersion.WithCommit,
            Mtu = (uint)NetworkCards.MtuOf(options.AdvertiseRemoteApi.Address),
            CertificateExpiry = Timestamp.FromDateTime(options.Security.Current.Certificate.NotAfter.ToUniversalTime()),
            Ways = { paths },
        };
        try
        {
            report.DiskFlush = Duration.FromTimeSpan(await flush);
        }
        catch (IOException e)
        {
            report.DiskProblem = e.Message;
        }

        report.Nodes.AddRange(await nodes);
        return report;
    }
}
