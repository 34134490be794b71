using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Control.Exec;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Warns of what a deployment does to the data of a Compose project's services. Pure.</summary>
internal static class ProjectWarnings
{
    public static void Warn(Proposal proposal, Admitted admitted)
    {
        var changed = proposal.Written
            .Where(s => s.Next is { SkippedRun: null, Spec.Task: { Project: not null, Container: not null } })
            .Select(service => service.ToChange())
            .ToList();
        if (changed.Count == 0)
        {
            return;
        }

        // Managers resolve tags only for a stack. In the update of one service, the digest is the user's own choice.
        var updated = changed.FindAll(change => change.OldSpec?.Task.Container is not null);
        var warnings = updated.Where(_ => proposal.Deployment is not null).Select(MovedTag)
            .Concat(updated.Select(NewAnonymousVolumes))
            .Append(EligibleEngines(proposal.View, changed));
        admitted.Warnings.AddRange(warnings.OfType<string>());
    }

    private static string? MovedTag(StackChange change)
    {
        var old = ImageReference.TryParse(change.OldSpec.Task.Container.Image);
        var image = change.NewSpec.Task.Container.Image;
        var next = ImageReference.TryParse(image);
        if (old?.Digest is null || next?.Digest is null || old.WithoutDigest != next.WithoutDigest)
        {
            return null;
        }

        // A new build or a digest in the file is the user's own change.
        var written = change.NewSpec.Annotations.Labels.GetValueOrDefault(Compose.Stacks.StackNames.ImageLabel, "");
        var isFromRegistry = !SwarmImage.IsNamedBy(image) && !written.Contains('@', StringComparison.Ordinal);
        if (old.Digest == next.Digest || !isFromRegistry || !DiffersOnlyInImage(change.OldSpec, change.NewSpec))
        {
            return null;
        }

        if (!change.NewSpec.Task.Container.Mounts.Any(HoldsData))
        {
            return null;
        }

        return $"service {change.Name} has data and gets a new image, because the tag {next.WithoutDigest} has moved; "
            + "--resolve-image changed keeps the deployed image";
    }

    private static bool HoldsData(Mount mount)
    {
        var isVolume = mount.Type is Mount.Types.Type.Volume or Mount.Types.Type.Cluster;
        return !mount.Readonly && (isVolume || LocalMounts.IsLocal(mount));
    }

    private static bool DiffersOnlyInImage(ServiceSpec old, ServiceSpec next)
    {
        var task = next.Task.Clone();
        task.Container.Image = old.Task.Container.Image;
        task.Placement = old.Task.Placement;
        if (old.Task.Project is null)
        {
            RemoveProject(task);
        }
        else
        {
            task.Project.PrefersAnonymousVolumes = old.Task.Project.PrefersAnonymousVolumes;
        }

        return NormalSpec.Equal(old.Task, task) && NormalSpec.Equal(old.Endpoint, next.Endpoint);
    }

    // A service of an earlier release gets these settings only because it is replaced anyway.
    private static void RemoveProject(TaskSpec task)
    {
        if (task.Project.HasDefaultHostname)
        {
            task.Container.Hostname = "";
        }

        task.Project = null;
        OneOffPlanner.RenewAnonymousVolumes(task);
        foreach (var mount in task.Container.Mounts.Where(mount => mount.Source.Length == 0))
        {
            mount.VolumeOptions = null;
        }
    }

    // Managers do not know which volumes the image declares.
    private static string? NewAnonymousVolumes(StackChange change)
    {
        if (change.OldSpec.Task.Project is not null)
        {
            return null;
        }

        return $"service {change.Name} keeps its anonymous volumes from now on; "
            + "if it has any, their data reaches the new task this time only if that runs on the same node";
    }

    private static string? EligibleEngines(StoreView view, List<StackChange> changes)
    {
        var engines = view.All<Node>().Where(IsActiveEngine).ToList();
        var services = new List<string>();
        var nodes = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var change in changes.Where(change => SpecLevels.Of(change.NewSpec) == ProtocolLevels.Engine))
        {
            var constraints = ConstraintSet.Of(change.NewSpec.Task);
            var names = engines.Where(constraints.Matches).Select(node => node.DisplayName()).ToList();
            if (names.Count > 0)
            {
                services.Add(change.Name);
                nodes.UnionWith(names);
            }
        }

        if (services.Count == 0)
        {
            return null;
        }

        return $"tasks of {NameLists.Of(services)} may run on {NameLists.Of(nodes)}, where a stock Docker engine "
            + "replaces a container instead of restarting it, and does not keep its image's volumes";
    }

    private static bool IsActiveEngine(Node node) =>
        node.IsEngine() && node.Spec?.Availability is null or NodeSpec.Types.Availability.Active;
}
