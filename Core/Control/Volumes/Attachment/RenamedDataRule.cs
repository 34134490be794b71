using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// A service that is renamed in its file gets other anonymous volumes, and may get other named ones in the same edit.
/// A new service counts as renamed if it has the image of one that the files no longer have (ADM-4).
/// </summary>
internal static class RenamedDataRule
{
    public static void Apply(Proposal proposal)
    {
        var created = proposal.Written.Where(service => service is { Stored: null, Next.Spec.Task.Project: not null })
            .Where(service => RemovedServices.Find(proposal.View, proposal.Stack, service.Name) is null)
            .ToList();
        if (created.Count == 0 || proposal is not { Intent: not ChangeIntent.Rollback, Deployment: { } request })
        {
            return;
        }

        foreach (var former in Unlisted(proposal, request))
        {
            foreach (var service in created.Where(service => !request.RenewedServices.Contains(service.Name)))
            {
                Require(proposal, former, service.Next.Spec);
            }
        }
    }

    private static IEnumerable<ServiceData> Unlisted(Proposal proposal, DeployStackRequest request)
    {
        var view = proposal.View;
        var stored = view.All<Service>().Where(service => ProblemObjects.StackOf(service) == request.Name);
        var removed = view.Find<StackOrder>(request.Name)?.RemovedServices ?? [];
        return stored.Select(service => service.Spec).Concat(removed.Select(service => service.Spec))
            .Select(spec => spec.Annotations.Name)
            .Except(request.Services.Select(spec => spec.Annotations.Name).Concat(request.RetainedServices))
            .Order(StringComparer.Ordinal)
            .Select(name => RemovedServices.DataOf(view, request.Name, name)!);
    }

    private static void Require(Proposal proposal, ServiceData former, ServiceSpec spec)
    {
        var old = former.Service.Spec;
        if (spec.Task.Container is null || RepositoryOf(old) != RepositoryOf(spec))
        {
            return;
        }

        var targets = spec.Task.Container.Mounts.Select(DataMounts.TargetOf).ToList();
        foreach (var mount in former.Mounts)
        {
            var isAnonymous = AnonymousVolumes.IsAnonymous(mount);
            var volumes = former.PlacesOf(mount).ConvertAll(place => place.Volume);
            var isMounted = proposal.After.SelectMany(service => service.Spec.Task.Container?.Mounts ?? [])
                .Any(other => volumes.Contains(other.Source) || (!isAnonymous && other.Source == mount.Source));
            var isReplaced = isAnonymous || targets.Contains(DataMounts.TargetOf(mount));
            var name = isAnonymous ? mount.Target : mount.Source;
            if (volumes.Count == 0 || isMounted || !isReplaced || AttachmentRules.Names(spec, name))
            {
                continue;
            }

            var title = isAnonymous ? "its anonymous volume" : VolumeNames.TitleOf(mount.Source);
            var keep = LocalMounts.IsBind(mount.Source)
                ? "keep that mount"
                : $"mount a volume there that is declared with \"name: {volumes[0]}\"";
            throw UseCaseException.Precondition(
                $"service {spec.Annotations.Name} would start without the data that {old.Annotations.Name} has in "
                + $"{title} at {mount.Target}. To leave it on purpose, add the label "
                + $"\"{AttachmentRules.Label}={name}\" under deploy.labels. To keep it, {keep}.");
        }
    }

    private static string? RepositoryOf(ServiceSpec spec) =>
        ImageReference.TryParse(spec.Task.Container?.Image ?? "")?.Repository;
}
