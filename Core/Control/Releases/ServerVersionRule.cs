using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Refuses an older database server on data that a newer release series has written (REL-30).</summary>
internal static class ServerVersionRule
{
    public static void Apply(Proposal proposal, Admitted admitted)
    {
        foreach (var service in proposal.Written)
        {
            if (AttachmentRules.DataOf(proposal, service) is not { } data
                || service.Next.Spec.Task.Container is not { } next)
            {
                continue;
            }

            // A stopped service starts only when its user says so, which is after the restore.
            var staysStopped = proposal.Intent == ChangeIntent.Rollback && service.Next.IsStopped();
            var hasOtherImage = next.Image != data.Service.Spec.Task.Container.Image;
            if (hasOtherImage && !staysStopped && !AttachmentRules.IsRestored(proposal.View, data))
            {
                Require(proposal, service, data, next);
            }
        }
    }

    private static void Require(Proposal proposal, ProposedService service, ServiceData data, ContainerSpec next)
    {
        var view = proposal.View;
        var writers = view.Find<ServiceProgress>(service.Stored?.Id ?? "")?.DataWriters
            ?? RemovedServices.Find(view, ProblemObjects.StackOf(service.Next), service.Name)?.DataWriters
            ?? [];
        var newer = writers.FirstOrDefault(
            writer => writer.Since is not null && ServerSeries.IsOlder(VersionOf(writer), writer.ServerVersion));
        var kept = data.Mounts.Where(mount => next.Mounts.Any(other => other.Source == mount.Source)).ToList();
        var names = kept.ConvertAll(mount => AnonymousVolumes.IsAnonymous(mount) ? mount.Target : mount.Source);
        var isNamed = proposal.Intent != ChangeIntent.Rollback
            && names.Exists(name => AttachmentRules.Names(service.Next.Spec, name));
        if (newer is null || kept.Count == 0 || isNamed || new DataChanges(data, next).OfDatabase().Any())
        {
            return;
        }

        var version = ServerSeries.NumberOf(newer.ServerVersion);
        var back = WayBack(view, service, newer);
        throw UseCaseException.Precondition(
            $"service {service.Name}: version {version} has written the data in {names[0]}, which version "
            + $"{ServerSeries.NumberOf(VersionOf(newer))} cannot read. Stay on {version}, or {back}. If you have "
            + $"put older data there yourself, deploy with the label \"{AttachmentRules.Label}={names[0]}\".");

        // An image that has never run tells its version only by its tag.
        string VersionOf(DataWriter other)
        {
            if (writers.FirstOrDefault(writer => writer.Image == next.Image) is { } known)
            {
                return known.ServerVersion;
            }

            var image = ImageReference.TryParse(next.Image);
            var isOfficial = DatabaseSpecs.KindOf(new ContainerSpec { Image = next.Image }) is not null;
            var isSameProduct = isOfficial && image?.Repository == ImageReference.TryParse(other.Image)?.Repository;
            return isSameProduct ? ServerSeries.OfTag(image?.Tag ?? "", other.ServerVersion) : "";
        }
    }

    private static string WayBack(StoreView view, ProposedService service, DataWriter newer)
    {
        if (service.Stored is null)
        {
            return "mount another volume, and load a dump into it";
        }

        var upgrade = view.All<VolumeRestore>()
            .Where(row => row.Plan?.Upgrade?.ServiceName == service.Name && RestoreFacts.HasSetAside(view, row))
            .MaxBy(row => row.Progress.Sequence);
        var image = service.Next.Spec.Task.Container.Image;
        var release = view.ReleasesOf(ProblemObjects.StackOf(service.Next)).LastOrDefault(
            earlier => view.Find<ReleaseSpecs>(earlier.Id)?.Services.Any(HasImage) == true);
        return upgrade is null
            ? ChangedData.DescribeRestore(service.Next, newer.Since.ToDateTimeOffset(), release?.Number ?? 0)
            : $"undo the upgrade with \"swarmctl backup undo {RestoreFacts.Shorten(upgrade.Id)}\"";

        bool HasImage(ReleasedSpec spec) =>
            spec.ServiceId == service.Next.Id && spec.Spec.Task.Container?.Image == image;
    }
}
