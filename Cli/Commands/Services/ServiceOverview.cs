using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary>A list of services for a terminal.</summary>
internal static class ServiceOverview
{
    private const int MaxNodes = 3;

    public static async Task WriteAsync(
        GlobalOptions globals, ParseResult result, List<Service> services, CancellationToken cancellationToken)
    {
        var manager = globals.Connect(result);
        var assessments = await new AssessmentReader(manager)
            .ReadAsync(services.ConvertAll(service => service.Id), cancellationToken);
        var addresses = await ServiceAddresses.ReadAsync(manager, services, cancellationToken);
        var listed = await globals.Client(result).ListNodesAsync(new(), cancellationToken: cancellationToken);
        var names = listed.Nodes.ToDictionary(node => node.Id, Lookup.NameOf);
        var table = new TextTable("Name", "Status", ServiceAddresses.Header, "Nodes", "Image", "ID")
        {
            Optional = ["ID", "Image"],
        };
        foreach (var assessment in assessments.OrderBy(a => a.Service.Spec.Annotations.Name, StringComparer.Ordinal))
        {
            var service = assessment.Service;
            var nodes = assessment.Slots.Select(slot => slot.Task.NodeId).Distinct().Where(names.ContainsKey)
                .Select(id => names[id]).Order(StringComparer.Ordinal).ToList();
            table.Add(
                service.Spec.Annotations.Name,
                StatusOf(assessment),
                addresses.Of(service, Ports.Of(service)),
                nodes.Count > MaxNodes ? $"{nodes.Count} nodes" : string.Join(",", nodes),
                TaskOverview.ImageOf(service.Spec.Task.Container),
                DockerText.ShortId(service.Id));
        }

        table.WriteTo(globals.Output);
    }

    public static string StatusOf(ServiceAssessment assessment)
    {
        var service = assessment.Service;
        var progress = new RolloutProgress(assessment);
        var counts = ReplicaCounts.Of(assessment);
        var detail = DetailOf(assessment) is { } word ? $", {word}" : "";
        return service switch
        {
            { PendingDelete: true } => "Removing",
            { PendingStart: null } when service.IsStopped() => counts.RunningTasks > 0 ? "Stopping" : "Stopped",
            { Spec.Schedule: not null } => counts.RunningTasks > 0 ? "Scheduled, running" : $"Scheduled{detail}",
            _ when progress is { HasCompleted: true, Done: > 0 } => "Completed",
            _ when progress.IsJob => $"{progress.Done}/{progress.Wanted ?? 0} completed{detail}",
            _ => $"{counts.RunningTasks}/{counts.DesiredTasks} ready{detail}",
        };
    }

    private static string? DetailOf(ServiceAssessment assessment)
    {
        var slots = assessment.Slots;
        return assessment.Service.UpdateStatus?.State switch
        {
            State.Paused => "update paused",
            State.RollbackPaused => "rollback paused",
            State.RollbackStarted => "rolling back",
            _ when assessment.Service.Wait() is not null => "waiting",
            _ when slots.Any(slot => slot.Obstacle == SlotObstacle.NodeDown) => "node down",
            _ when slots.Any(slot => slot.Obstacle == SlotObstacle.Unhealthy) => "unhealthy",
            _ when slots.Any(slot => slot.IsRestarting()) => "restarting",
            _ when slots.Any(slot => slot.Obstacle is SlotObstacle.Failed or SlotObstacle.NotRestarted) => "failed",
            _ when slots.Any(slot => slot.IsBlocked()) => "pending",
            _ when assessment.Service.Canary is not null => "canary",
            State.Updating when assessment.Service.Spec.Schedule is null => "updating",
            _ => null,
        };
    }
}
