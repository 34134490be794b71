using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The problems of data that two services share, or that none mounts. Pure.</summary>
internal static class DataProblems
{
    // Other services end these problems, and their changes do not mark the object.
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(30);

    /// <summary>Null unless a task waits because it would be a second server on a database (VOL-15).</summary>
    public static Symptom? SecondServer(ServiceAssessment assessed)
    {
        // A replica that is down for another cause is the greater problem.
        var isOnlyCause = assessed.Slots.All(slot => slot.IsServing || slot.Task.Status.WaitsForVolume);
        if (!isOnlyCause || assessed.FindHold(Hold.Types.Kind.DatabaseInUse) is not { } hold)
        {
            return null;
        }

        var remedy = Remedy.Manual("give it a volume of its own, or remove one of the two servers");
        var subject = ProblemObjects.Of(assessed.Service);
        return new Symptom(ProblemKinds.SecondServer, Severity.Warning, subject, hold.Text, remedy);
    }

    /// <summary>The copies of a volume that no service mounts any more (ADM-4).</summary>
    public static void AddLeftCopies(Assessment assessment, StoreView view, string volume, DateTimeOffset now)
    {
        var claims = view.LocalVolumes.ClaimsOf(volume).OrderBy(claim => claim.Id, StringComparer.Ordinal).ToList();
        if (claims.Exists(claim => Mounts(view.FindByName<Service>(claim.Service), claim)))
        {
            return;
        }

        foreach (var claim in claims.Where(LeftData.HoldsData).DistinctBy(claim => claim.NodeId))
        {
            var isOnRemovedNode = view.Find<Node>(claim.NodeId) is null;
            var exists = isOnRemovedNode || view.LocalVolumes.Copy(claim.NodeId, volume) is { IsMissing: false };
            if (!exists || IsFormerScratch(view, claim) || view.Services.PerNode.Any(service => Mounts(service, claim)))
            {
                continue;
            }

            var node = CommandWords.OfNode(view, claim.NodeId);
            Remedy[] remedies =
            [
                Remedy.Manual(isOnRemovedNode ? LeftData.WayBackFromNode(volume) : "mount it again to use its data"),
                Remedy.Run("dismiss this", $"volume release {volume} --node {node}"),
            ];
            var subject = new ProblemObject
            {
                Type = ProblemObject.Types.Type.Volume,
                Id = volume,
                Name = volume,
                Stack = ProblemObjects.StackOf(view.FindByName<Service>(claim.Service)),
            };
            var cause = LeftData.Describe(view, claim);
            assessment.Add(new Symptom(ProblemKinds.VolumeLeft, Severity.Advice, subject, cause, remedies)
            {
                Id = $"{ProblemKinds.VolumeLeft}/{volume}/{claim.NodeId}",
            });
            assessment.Recheck(now + RecheckInterval);
        }
    }

    public static void AddTwins(Assessment assessment, StoreView view, ServiceAssessment assessed, DateTimeOffset now)
    {
        var service = assessed.Service;
        var subject = ProblemObjects.Of(service);

        // The younger of the two has the problem.
        var nodes = assessed.Slots.Where(slot => slot.IsServing).Select(slot => slot.Task.NodeId).ToHashSet();
        var twin = RenamedServices.TwinsOf(view, service)
            .Where(other => other.Service.Meta.CreatedAt <= service.Meta.CreatedAt)
            .FirstOrDefault(other => view.Tasks.OfService(other.Service.Id).Any(RunsBeside));
        if (twin is not null)
        {
            var remedy = Remedy.Manual("unless the program can share its files, give each a volume of its own");
            var severity = twin.IsOnDatabase ? Severity.Warning : Severity.Advice;
            assessment.Add(new Symptom(ProblemKinds.TwinServices, severity, subject, twin.Description, remedy));
            assessment.Recheck(now + RecheckInterval);
        }

        bool RunsBeside(SwarmTask task) =>
            task.IsWanted() && !task.Status.WaitsForVolume && nodes.Contains(task.NodeId);
    }

    // A scratch path gets a new anonymous volume after each "down". The names differ only in their hashes.
    private static bool IsFormerScratch(StoreView view, VolumeClaim claim)
    {
        if (view.FindByName<Service>(claim.Service) is not { Spec.Task.Container: { } container } service)
        {
            return false;
        }

        return container.Mounts
            .Where(mount => AnonymousVolumes.IsAnonymous(mount) && DataMounts.IsScratch(mount.Target))
            .Select(mount => LocalMounts.SourceOf(mount, MountFacts.SampleOf(service, claim.Slot), null))
            .Any(name => claim.Volume.StartsWith(name[..(name.LastIndexOf('-') + 1)], StringComparison.Ordinal));
    }

    private static bool Mounts(Service? service, VolumeClaim claim) =>
        service is not null && LeftData.Mounts(service, claim);
}
