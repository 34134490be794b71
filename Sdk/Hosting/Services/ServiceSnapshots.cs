using Microsoft.Extensions.Diagnostics.HealthChecks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Client;

namespace SwarmOrleans.Hosting.Services;

/// <summary>What the dashboard shows of a service. Pure.</summary>
internal static class ServiceSnapshots
{
    // The dashboard nests a row by this property.
    private const string ParentProperty = "resource.parentName";
    private const int MaxPorts = 10;

    public static bool IsJob(Service service) =>
        service.Spec.ReplicatedJob is not null || service.Spec.GlobalJob is not null;

    public static CustomResourceSnapshot Of(
        CustomResourceSnapshot shown, string swarm, ServiceAssessment assessment, ServiceList list)
    {
        var service = assessment.Service;
        var replicas = ReplicasOf(assessment);
        var image = service.Spec.Task?.Container?.Image.Split('@')[0] ?? "";
        shown = shown with
        {
            ResourceType = "Service",
            IsHidden = false,
            State = StateOf(assessment),
            CreationTimeStamp = service.Meta?.CreatedAt?.ToDateTime(),
            StartTimeStamp = assessment.Slots.Where(slot => slot.Phase == SlotPhase.Ready).Min(StartOf),
            Relationships = [new(swarm, "Parent")],
            Urls = [.. UrlsOf(assessment, list.Proxy).Distinct().Select(url => new UrlSnapshot(null, url, false))],
            Properties =
            [
                new(ParentProperty, swarm),
                new(CustomResourceKnownProperties.Source, $"{replicas}: {image}"),
                new("Replicas", replicas) { IsHighlighted = true },
                new("Image", image) { IsHighlighted = true },
                new("Cause", CauseOf(assessment)) { IsHighlighted = true },
            ],
        };
        return shown.WithHealthReports([.. ReportsOf(assessment, list)]);
    }

    public static CustomResourceSnapshot Unknown(CustomResourceSnapshot shown) =>
        Without(shown, "no manager is reachable") with { State = new("Unknown", KnownResourceStateStyles.Warn) };

    public static CustomResourceSnapshot Removed(CustomResourceSnapshot shown) =>
        Without(shown, "") with { State = new("Removed", KnownResourceStateStyles.Info), IsHidden = true, Urls = [] };

    private static CustomResourceSnapshot Without(CustomResourceSnapshot shown, string source)
    {
        var parent = shown.Properties.Where(property => property.Name == ParentProperty);
        return shown.WithHealthReports([]) with
        {
            Properties = [.. parent, new(CustomResourceKnownProperties.Source, source)],
        };
    }

    private static DateTime? StartOf(SlotAssessment slot) =>
        (slot.Task.Lifecycle()?.StartedAt ?? slot.Task.Status?.Timestamp)?.ToDateTime();

    private static ulong Serving(ServiceAssessment assessment) => (ulong)assessment.Slots.Count(slot => slot.IsServing);

    private static ulong Completed(ServiceAssessment assessment) =>
        (ulong)assessment.Slots.Count(slot => slot.Phase == SlotPhase.Completed);

    private static string ReplicasOf(ServiceAssessment assessment) => IsJob(assessment.Service)
        ? $"{Completed(assessment)}/{assessment.Desired} completed"
        : $"{Serving(assessment)}/{assessment.Desired} ready";

    private static ResourceStateSnapshot StateOf(ServiceAssessment assessment)
    {
        var service = assessment.Service;
        var slots = assessment.Slots;
        var isActive = Serving(assessment) > 0 || assessment.StoppingTasks > 0;
        var isScaledToZero = service.Spec.Replicated is { Replicas: 0 };
        if (service.PendingDelete || isScaledToZero || (service.IsStopped() && service.PendingStart is null))
        {
            return new(isActive ? KnownResourceStates.Stopping : "Stopped", KnownResourceStateStyles.Info);
        }

        if (Serving(assessment) > 0)
        {
            return new(KnownResourceStates.Running, null);
        }

        if (slots.Any(IsFailing))
        {
            return new("Failing", KnownResourceStateStyles.Error);
        }

        if (slots.Any(slot => slot.Phase == SlotPhase.Unknown))
        {
            return new("Unknown", KnownResourceStateStyles.Warn);
        }

        if (slots.Any(slot => slot.Phase == SlotPhase.Starting))
        {
            return new(KnownResourceStates.Starting, null);
        }

        var isIdle = slots.All(slot => slot.Phase == SlotPhase.Completed);
        if (isIdle && service.Spec.Schedule is not null)
        {
            return new("Scheduled", KnownResourceStateStyles.Info);
        }

        if (isIdle && slots.Count > 0 && Completed(assessment) >= assessment.Desired)
        {
            return new(KnownResourceStates.Finished, null);
        }

        var isStopped = slots.Any(slot => slot.Obstacle is SlotObstacle.Stopped or SlotObstacle.Paused);
        return new(isStopped ? "Stopped" : "Pending", KnownResourceStateStyles.Warn);
    }

    private static bool IsFailing(SlotAssessment slot) =>
        slot.Obstacle is SlotObstacle.Failed or SlotObstacle.NotRestarted
        || slot.Obstacle is SlotObstacle.Unhealthy or SlotObstacle.StartError
        || (slot.FollowsFailure && slot.Phase != SlotPhase.Completed);

    private static string CauseOf(ServiceAssessment assessment)
    {
        var errors = assessment.Slots
            .Where(slot => slot.Phase is not (SlotPhase.Ready or SlotPhase.Completed))
            .SelectMany(slot => slot.Failures.TakeLast(1).Prepend(slot.Task))
            .Select(task => task.Status?.Err ?? "");
        return errors.Concat(assessment.Holds.Select(hold => hold.Text)).FirstOrDefault(text => text.Length > 0) ?? "";
    }

    private static IEnumerable<HealthReportSnapshot> ReportsOf(ServiceAssessment assessment, ServiceList list)
    {
        var service = assessment.Service;
        var isShort = Serving(assessment) + Completed(assessment) < assessment.Desired;
        if (isShort && !IsJob(service) && !service.IsStopped())
        {
            var text = $"{ReplicasOf(assessment)}. {CauseOf(assessment)}";
            yield return new("replicas", HealthStatus.Degraded, text, null);
        }

        foreach (var problem in list.Problems[service.Id].DistinctBy(problem => problem.Kind))
        {
            if (problem.Severity != Problem.Types.Severity.Advice)
            {
                var isDown = problem.Severity == Problem.Types.Severity.Critical;
                var status = isDown ? HealthStatus.Unhealthy : HealthStatus.Degraded;
                yield return new(problem.Kind, status, problem.Cause, null);
            }
        }
    }

    // Nothing says that a published port speaks HTTP.
    private static IEnumerable<string> UrlsOf(ServiceAssessment assessment, IngressSpec? proxy)
    {
        var service = assessment.Service;
        var routes = service.Spec.Routes.Where(route => route.IsForwarded && proxy?.Enabled == true);
        var ports = (service.Endpoint?.Ports ?? [])
            .Where(port => port.PublishMode != PortConfig.Types.PublishMode.Host)
            .Concat(assessment.Slots.SelectMany(slot => slot.Task.Status?.PortStatus?.Ports ?? []))
            .Where(port => port.PublishedPort > 0)
            .Take(MaxPorts)
            .Select(port => $"{port.Protocol.ToString().ToLowerInvariant()}://localhost:{port.PublishedPort}");

        // A wildcard host makes no URL.
        var urls = routes.Select(route => RouteUrls.Of(route, proxy));
        return urls.Where(url => Uri.TryCreate(url, UriKind.Absolute, out _)).Concat(ports);
    }
}
