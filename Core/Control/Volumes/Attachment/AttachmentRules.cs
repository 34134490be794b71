using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>A path that holds data keeps that data until a change names it (ADM-4).</summary>
internal static class AttachmentRules
{
    /// <summary>The label that names the data which a change leaves on purpose, separated by commas.</summary>
    public const string Label = SettingLabels.Prefix + "leave-data";

    private const int MaxServices = 20;
    private const int MaxNodes = 5;

    /// <summary>Leaves the services of a rollback on their present data (VOL-32).</summary>
    public static void KeepMounts(Proposal proposal, Admitted admitted)
    {
        foreach (var service in proposal.Written.Where(_ => proposal.Intent == ChangeIntent.Rollback))
        {
            var data = DataOf(proposal, service);
            if (data is not null && Keep(service.Next.Spec, data) is [_, ..] kept)
            {
                admitted.Warnings.Add($"service {service.Name} {kept}");
            }
        }
    }

    /// <summary>Changes the spec that a rollback restores, and says what it keeps; empty for nothing.</summary>
    /// <exception cref="UseCaseException">The earlier version would not use the present data.</exception>
    public static string Keep(ServiceSpec earlier, ServiceData data)
    {
        if (KeptMounts.ObstacleOf(earlier, data.Service.Spec, data.Mounts) is { } obstacle)
        {
            throw UseCaseException.Precondition(obstacle);
        }

        return KeptMounts.Apply(earlier, data.Service.Spec, data.Mounts);
    }

    public static void RequireKeptData(Proposal proposal, Admitted admitted)
    {
        ExpectedSources.RequireRestartable(proposal);
        RenamedDataRule.Apply(proposal);
        var refusals = new List<string>();
        foreach (var service in proposal.Written)
        {
            if (DataOf(proposal, service) is not { } data || service.Next.Spec.Task.Container is not { } next)
            {
                continue;
            }

            var left = LeftBy(proposal, service, data, next);
            if (left.TrueForAll(path => Names(service.Next.Spec, path.Name)))
            {
                admitted.Warnings.AddRange(left.Select(path =>
                    $"service {service.Name} leaves {path.Name} behind{PlaceOf(proposal.View, data, path)}, "
                    + $"as its label {Label} says"));
            }
            else
            {
                refusals.Add(Refusal(proposal, data, left));
            }
        }

        if (refusals.Count > 0)
        {
            throw UseCaseException.Precondition(string.Join('\n', refusals.Take(MaxServices)));
        }
    }

    /// <summary>Whether a spec's label names this data.</summary>
    public static bool Names(ServiceSpec spec, string name)
    {
        var value = spec.Annotations.Labels.GetValueOrDefault(Label, "").Replace(", ", ",", StringComparison.Ordinal);
        return $",{value.Trim()},".Contains($",{name},", StringComparison.Ordinal);
    }

    /// <summary>The data that a service has before the change; null if it is new, or has no mount for data.</summary>
    public static ServiceData? DataOf(Proposal proposal, ProposedService service)
    {
        var data = RemovedServices.DataOf(proposal.View, ProblemObjects.StackOf(service.Next), service.Name);
        return data is not null && data.Candidates.Any() ? data : null;
    }

    /// <summary>
    /// Whether a stopped service has yet to start on restored files. They may be of an earlier version and layout.
    /// </summary>
    public static bool IsRestored(StoreView view, ServiceData data)
    {
        if (!data.Service.IsStopped())
        {
            return false;
        }

        var lastStart = data.Tasks.Max(task => task.Lifecycle()?.StartedAt ?? task.Meta.CreatedAt);
        return view.All<VolumeRestore>().Select(row => row.Progress).Any(
            progress => progress is { HasSwitched: true }
                && progress.UserIds.Contains(data.Service.Id)
                && (lastStart is null || progress.SwappedAt > lastStart));
    }

    private static List<LeftPath> LeftBy(
        Proposal proposal, ProposedService service, ServiceData data, ContainerSpec next)
    {
        if (VolumeDemand.ConfiguredPolicyOf(service.Next.Spec.Task, proposal.View.Cluster) == VolumeAffinity.None)
        {
            return [];
        }

        // A rollback has kept the mounts. It cannot keep a data directory that the command names.
        var changes = new DataChanges(data, next);
        var left = proposal.Intent == ChangeIntent.Rollback ? changes.OfDatabase() : changes.All();
        if (IsRestored(proposal.View, data))
        {
            left = left.Where(path => next.Mounts.All(mount => mount.Source != path.Mount.Source));
        }

        var renews = proposal.Deployment?.RenewedServices.Contains(service.Name) == true;
        return [.. left.Where(path => !(renews && AnonymousVolumes.IsAnonymous(path.Mount)))];
    }

    private static string Refusal(Proposal proposal, ServiceData data, List<LeftPath> left)
    {
        var changes = string.Join(", and ", left.Select(path => path.Change));
        var names = string.Join(", ", left.Select(path => path.Name + PlaceOf(proposal.View, data, path)));
        var cause = $"service {data.Service.Spec.Annotations.Name} would leave the data in {names} behind: {changes}.";
        if (proposal.Intent == ChangeIntent.Rollback)
        {
            return $"{cause} Deploy the earlier version with the present data directory instead of rolling back.";
        }

        var place = proposal.Deployment is null ? "in the same update" : "under deploy.labels";
        return $"{cause} To leave it on purpose, or once you have copied it, add the label "
            + $"\"{Label}={string.Join(',', left.Select(path => path.Name))}\" {place}. "
            + $"To keep it, {string.Join(", and ", left.Select(path => path.HowToKeep).Distinct())}.";
    }

    private static string PlaceOf(StoreView view, ServiceData data, LeftPath path)
    {
        var nodes = data.PlacesOf(path.Mount).Select(place => view.NodeName(place.NodeId)).Distinct().ToList();
        var more = nodes.Count > MaxNodes ? " and more nodes" : "";
        return nodes.Count > 0 && LocalMounts.IsLocal(path.Mount)
            ? $" on {string.Join(" and ", nodes.Take(MaxNodes).Order(StringComparer.Ordinal))}{more}"
            : "";
    }
}
