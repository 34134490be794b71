using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using static SwarmOrleans.Silo.Rpc.UseCaseErrors;

namespace SwarmOrleans.Silo.Maintenance;

/// <summary>Reboots, retirements and replacements over gRPC.</summary>
internal sealed class MaintenanceService(
    SshDestinations destinations,
    Reboots reboots,
    Retirements retirements,
    Replacements replacements,
    FailureForecaster failures)
    : NodeMaintenance.NodeMaintenanceBase
{
    public override Task<MaintenanceResponse> SetSshDestination(
        SetSshDestinationRequest request, ServerCallContext context) =>
        RunAsync(() => destinations.SetAsync(request.NodeId, request.Destination, context.CancellationToken));

    public override Task<MaintenancePlan> PlanReboot(MaintenanceRequest request, ServerCallContext context) =>
        AnswerAsync(() => reboots.PlanAsync(request.NodeId, context.CancellationToken));

    public override Task<MaintenancePlan> BeginReboot(MaintenanceRequest request, ServerCallContext context) =>
        AnswerAsync(() => reboots.BeginAsync(request.NodeId, context.CancellationToken));

    public override Task<MaintenanceResponse> EndReboot(MaintenanceRequest request, ServerCallContext context) =>
        RunAsync(() => reboots.EndAsync(request.NodeId, context.CancellationToken));

    public override Task<MaintenancePlan> PlanRetirement(RetireNodeRequest request, ServerCallContext context) =>
        AnswerAsync(() => retirements.PlanAsync(request, context.CancellationToken));

    public override Task<MaintenancePlan> RetireNode(RetireNodeRequest request, ServerCallContext context) =>
        AnswerAsync(() => retirements.BeginAsync(request, context.CancellationToken));

    public override Task<MaintenancePlan> CancelRetirement(MaintenanceRequest request, ServerCallContext context) =>
        AnswerAsync(() => retirements.CancelAsync(request.NodeId, context.CancellationToken));

    public override Task<MaintenancePlan> PlanReplacement(MaintenanceRequest request, ServerCallContext context) =>
        AnswerAsync(() => replacements.PlanAsync(request.NodeId, context.CancellationToken));

    public override Task<MaintenancePlan> ReplaceNode(ReplaceNodeRequest request, ServerCallContext context) =>
        AnswerAsync(() => replacements.ReplaceAsync(request, context.CancellationToken));

    public override Task<FailureForecast> ForecastFailures(
        ForecastFailuresRequest request, ServerCallContext context) =>
        AnswerAsync(() => failures.ForecastAsync(context.CancellationToken));

    private static Task<MaintenanceResponse> RunAsync(Func<Task> call) => AnswerAsync(async () =>
    {
        await call();
        return new MaintenanceResponse();
    });
}
