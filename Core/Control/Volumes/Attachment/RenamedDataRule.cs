using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// An anonymous volume belongs to its service's name, so a service that is renamed in its file would start empty. A
/// new service counts as renamed if it has the image of one that the files no longer have (ADM-4).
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
        if (RepositoryOf(old) != RepositoryOf(spec))
        {
            return;
        }

        foreach (var mount in former.Mounts.Where(AnonymousVolumes.IsAnonymous))
        {
            var volumes = former.PlacesOf(mount).ConvertAll(place => place.Volume);
            var isMounted = proposal.After.SelectMany(service => service.Spec.Task.Container?.Mounts ?? [])
                .Any(other => volumes.Contains(other.Source));
            if (volumes.Count > 0 && !isMounted && !AttachmentRules.Names(spec, mount.Target))
            {
                throw UseCaseException.Precondition(
                    $"service {spec.Annotations.Name} would start without the data that {old.Annotations.Name} has in "
                    + $"its anonymous volume at {mount.Target}. To leave it on purpose, add the label "
                    + $"\"{AttachmentRules.Label}={mount.Target}\" under deploy.labels. To keep it, keep the "
                    + $"service's name, or mount a volume there that is declared with \"name: {volumes[0]}\".");
            }
        }
    }

    private static string? RepositoryOf(ServiceSpec spec) =>
        ImageReference.TryParse(spec.Task.Container?.Image ?? "")?.Repository;
}
