using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Swarm;
using SwarmOrleans.Web.Tasks;

namespace SwarmOrleans.Web.Services;

/// <summary>A service's tasks, blockers and revisions.</summary>
public sealed class ServiceView
{
    public required ServiceSummary Summary { get; init; }

    public required ServiceExplanation Explanation { get; init; }

    public required TaskList Tasks { get; init; }

    /// <summary>The newest first.</summary>
    public required IReadOnlyList<Revision> Revisions { get; init; }

    /// <summary>Slots of the update under way, and how many of them are done; zero when there is none.</summary>
    public required (int Done, int Total) Update { get; init; }

    /// <summary>Data that its tasks have left behind.</summary>
    public required IReadOnlyList<string> VolumeWarnings { get; init; }

    /// <summary>A kept release has filled in variables of the project, so a label can hold the value of one.</summary>
    public required bool UsesVariables { get; init; }

    public Service Service => Summary.Service;

    /// <summary>Null when there is no such service.</summary>
    public static ServiceView? Of(StoreView view, string id, DateTimeOffset now)
    {
        if (view.Find<Service>(id) is not { } service)
        {
            return null;
        }

        var tasks = view.Tasks.OfService(id);
        var list = TaskList.Of(tasks, view);
        var progress = view.Find<ServiceProgress>(id);
        return new ServiceView
        {
            Summary = ServiceSummary.Of(service, view),
            Explanation = ServiceExplainer.Explain(service, ExplainInputs.Of(view, now)),
            Tasks = list,
            UsesVariables = view.ReleasesOf(ServiceSummary.StackOf(service))
                .SelectMany(release => release.VariableOrigins)
                .Any(origin => origin.Service == service.Spec.Annotations.Name),
            VolumeWarnings = [.. LocalVolumeQueries.LeftBehindBy(view, service)],
            Revisions = [.. (progress?.Revisions ?? []).Reverse()],
            Update = progress?.Update is { Done: false } run ? (run.Slots.Count(s => s.SettledAt is not null), (int)run.Total) : (0, 0),
        };
    }
}
