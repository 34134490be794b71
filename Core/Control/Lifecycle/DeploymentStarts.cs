using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Lifecycle;

/// <summary>Adds the starts of a deployment to its transaction, so that they do not need its client (DEP-5).</summary>
internal sealed class DeploymentStarts(StoreView view, DeployStackRequest request, DateTimeOffset now)
{
    /// <summary>Whether a restore has left one of its services stopped for it.</summary>
    public static bool EndsRestore(StoreView view, DeployStackRequest request) => request.OneOffService is null
        && request.Services.Any(s => view.FindByName<Service>(s.Annotations.Name)?.Command?.AwaitsRelease == true);

    /// <param name="transaction">It writes the changed services. They are modified, so it is not committed yet.</param>
    /// <returns>The names of the services that are started.</returns>
    public List<string> Add(StoreTransaction transaction)
    {
        var written = transaction.Objects.Select(write => write.Item).OfType<Service>().ToDictionary(NameOf);
        var services = request.Services
            .Select(spec => spec.Annotations.Name)
            .Select(name => written.GetValueOrDefault(name) ?? view.FindByName<Service>(name))
            .OfType<Service>()
            .ToList();
        var order = new StartOrder(services);
        var started = services.FindAll(
            s => (request.StartsServices || s.Command?.AwaitsRelease == true) && MustStart(s));
        foreach (var service in started)
        {
            var isWritten = written.ContainsKey(NameOf(service));
            var next = isWritten ? service : service.Clone();
            order.Request(next);
            if (!isWritten)
            {
                transaction.Update(next);
            }
        }

        return [.. started.Select(NameOf).Order(StringComparer.Ordinal)];
    }

    private static string NameOf(Service service) => service.Spec.Annotations.Name;

    // The client has chosen before it knew which tasks the deployment replaces.
    private bool MustStart(Service service)
    {
        var isNamed = request.StartingServices.Contains(NameOf(service)) || service.PendingStart is not null;
        if (service.IsJob())
        {
            return service.IsStopped();
        }

        if (!isNamed && !service.IsStopped())
        {
            return false;
        }

        var progress = new RolloutProgress(view.Assess(service, now));
        return service.IsStopped()
            ? isNamed || !progress.HasCompleted || service.DependencyWait is not null
            : progress.Current.Any(slot => TaskPhases.CanBeStarted(slot.Task));
    }
}
