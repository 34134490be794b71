using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The services that keep data in each of a node's volumes and bind paths, removed ones too. Pure.</summary>
internal sealed class DataUsers(StoreView view, string nodeId)
{
    private ILookup<string, Service> Removed => field ??= RemovedServices.All(view);

    private ILookup<string, Service> ByVolume => field ??= FindUsers()
        .SelectMany(task => SourcesOf(task.Service, task.Sample), (task, volume) => (volume, task.Service))
        .ToLookup(use => use.volume, use => use.Service);

    public IEnumerable<Service> Of(string volume) => ByVolume[volume];

    /// <summary>Whether a service starts only on that very data.</summary>
    public bool Require(string volume) => Of(volume)
        .Any(service => VolumeDemand.PolicyOf(service.Spec.Task, view.Cluster) == VolumeAffinity.Require);

    /// <summary>Whether the claim of a removed service is for data that its stack remembers (VOL-31).</summary>
    public bool Remember(VolumeClaim claim) =>
        view.FindByName<Service>(claim.Service) is null
        && view.LocalVolumes.Copy(nodeId, claim.Volume)?.HoldsData() == true
        && Of(claim.Volume).Any(service => service.Spec.Annotations.Name == claim.Service);

    private IEnumerable<string> SourcesOf(Service service, SwarmTask sample) =>
        DataMounts.Of(service.Spec.Task, service.IsJob())
            .Select(mount => LocalMounts.SourceOf(mount, sample, view.Find<Node>(nodeId)?.Description));

    private IEnumerable<(Service Service, SwarmTask Sample)> FindUsers()
    {
        var claimants = view.LocalVolumes.ClaimsOn(nodeId).Select(claim => (claim.Service, claim.Slot));
        var others = view.Tasks.OfNode(nodeId)
            .Where(task => task.ServiceId.Length > 0 && LocalMounts.Any(task.Spec))
            .Select(task => (task.ServiceAnnotations.Name, task.Slot));
        foreach (var (name, slot) in claimants.Union(others))
        {
            var stored = view.FindByName<Service>(name);
            if ((stored is { PendingDelete: false } ? stored : Removed[name].FirstOrDefault()) is { } service)
            {
                var sample = MountFacts.SampleOf(service, slot);
                sample.NodeId = nodeId;
                yield return (service, sample);
            }
        }
    }
}
