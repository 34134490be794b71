using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>What a project's tasks answer before a release changes anything (REL-18, REL-20).</summary>
internal sealed class ProjectBaseline
{
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, TestedPage[]> _pages = [];
    private readonly Dictionary<string, IReadOnlyList<uint>> _ports = [];

    /// <summary>For a release that is only tried, or cannot be tested.</summary>
    public static ProjectBaseline None { get; } = new();

    /// <param name="before">The present state.</param>
    /// <param name="after">The state after a trial of the deployment.</param>
    /// <param name="stack">The project's name.</param>
    /// <param name="probes">Null for a manager without agents.</param>
    /// <param name="cancellationToken">Cancels the questions.</param>
    public static async Task<ProjectBaseline> RecordAsync(
        StoreView before, StoreView after, string stack, ITaskProbes? probes, CancellationToken cancellationToken)
    {
        var isNew = after.ReleasesOf(stack) is [.., var release] && before.Find<Release>(release.Id) is null;
        if (probes is null || !isNew || !CanTest(before))
        {
            return None;
        }

        var specs = after.Find<ReleaseSpecs>(after.ReleasesOf(stack)[^1].Id)!;
        var services = specs.Services.Select(released => after.Find<Service>(released.ServiceId)!).ToList();
        var sites = services.FindAll(RequestVerdicts.IsJudged);
        var pages = sites.ConvertAll(site => Task.WhenAll(TestedPages.Of(site.Spec).Select(p => AskAsync(site, p))));
        var dependencies = ChangedDependenciesOf(sites, before, after).ToList();
        var baseline = new ProjectBaseline();
        foreach (var (service, ports) in dependencies.Zip(await Task.WhenAll(dependencies.Select(FindPortsAsync))))
        {
            baseline._ports[NameOf(service)] = ports;
        }

        // An outage that the release is about to end is no excuse for the new version.
        var endsOutage = services.Exists(service => IsBroughtBack(before, service));
        foreach (var (site, tested) in sites.Zip(await Task.WhenAll(pages)))
        {
            baseline._pages[NameOf(site)] = Array.ConvertAll(tested, page => endsOutage ? WithoutError(page) : page);
        }

        return baseline;

        async Task<TestedPage> AskAsync(Service site, RoutedPage page)
        {
            var proxy = before.IngressConfig!.Spec;
            var tested = new TestedPage { Url = page.UrlOn(proxy) };
            if (FindPredecessor(before, site, page, stack) is not var (serviceId, earlier))
            {
                return tested;
            }

            // An error in the baseline would let any new version pass, so a single one is not believed.
            var tasks = ServingTasksOf(before, serviceId);
            foreach (var task in tasks.Concat(tasks).Take(2))
            {
                tested.Baseline = await probes.GetAsync(task, earlier.UrlOn(proxy), PageTimeout, cancellationToken);
                var isOnlySilent = tested.Baseline is { Status: 0 } && tasks.Count == 1;
                if (tested.Baseline?.ToOutcome().IsError() == false || isOnlySilent)
                {
                    break;
                }
            }

            return tested;
        }

        async Task<IReadOnlyList<uint>> FindPortsAsync(Service service) =>
            ServingTasksOf(before, service.Id) is [var task, ..]
                ? await probes.FindServerPortsAsync(task, cancellationToken)
                : [];
    }

    /// <summary>Empty if the service cannot be tested.</summary>
    public IReadOnlyList<TestedPage> PagesOf(Service service) => _pages.GetValueOrDefault(NameOf(service), []);

    /// <summary>The ports on which the old task of a changed dependency has answered HTTP or FastCGI.</summary>
    public IReadOnlyList<uint> ServerPortsOf(Service service) => _ports.GetValueOrDefault(NameOf(service), []);

    private static TestedPage WithoutError(TestedPage page) =>
        page.Baseline?.ToOutcome().IsError() == true ? new TestedPage { Url = page.Url } : page;

    // The service is meant to run on, and has no ready task before the release.
    private static bool IsBroughtBack(StoreView before, Service next)
    {
        var runsOn = next is { Spec: { Replicated: not { Replicas: 0 }, Task.Project: not { IsMigration: true } } }
            && !next.IsJob()
            && (!next.IsStopped() || next.PendingStart is not null);
        var hasCompleted = before.Tasks.OfService(next.Id).Any(task => task.Observed() == TaskState.Complete);
        var isDown = before.Find<Service>(next.Id) is not null && ServingTasksOf(before, next.Id).Count == 0;
        return runsOn && isDown && !hasCompleted;
    }

    private static string NameOf(Service service) => service.Spec.Annotations.Name;

    private static bool CanTest(StoreView view) =>
        RequestDecisions.AreMade(view)
        && RequestVerdicts.ManagersCanTest(view.Nodes.WithRole(NodeRole.Manager))
        && view.All<Node>().Any(node => RequestDecisions.CanTest(view, node));

    // The oldest tasks have the version before a rollout that is still under way.
    private static List<SwarmTask> ServingTasksOf(StoreView view, string serviceId) =>
    [
        .. view.Tasks.OfService(serviceId)
            .Where(task => TaskPhases.Of(task, view.Find<Node>(task.NodeId)) == SlotPhase.Ready && task.IsServing())
            .OrderBy(task => task.SpecVersion?.Index)
            .ThenBy(task => task.Id, StringComparer.Ordinal),
    ];

    // The service that has the page now. After a change of the host name, it has the same path on the old host.
    private static (string ServiceId, RoutedPage Page)? FindPredecessor(
        StoreView view, Service site, RoutedPage page, string stack)
    {
        var holder = view.Services.HoldingKey(StoreKeys.Route(page.Route.Name))
            .FirstOrDefault(other => StackLabels.BelongsTo(stack, other.Spec.Annotations));
        var routes = (holder ?? view.Find<Service>(site.Id))?.Spec.ForwardedRoutes().ToList() ?? [];
        var route = routes.Find(route => route.Name == page.Route.Name)
            ?? routes.Find(old => old.Path == page.Route.Path && site.Spec.Routes.All(next => next.Name != old.Name));
        if (route is null)
        {
            return null;
        }

        var host = route.Host == page.Route.Host ? page.Host : TestedPages.HostOf(route);
        return (holder?.Id ?? site.Id, new RoutedPage(route, host, page.Target));
    }

    // An agent of the earlier version cannot wait for any port.
    private static IEnumerable<Service> ChangedDependenciesOf(List<Service> sites, StoreView before, StoreView after)
    {
        if (before.All<Node>().Any(node => node.Level() == ProtocolLevels.Oldest))
        {
            return [];
        }

        var inputs = sites.Select(site => ReleaseDecisions.InputOf(after, site.Id, RandomIdSource.Secure, default));
        return inputs.SelectMany(input => TransitiveDependencies.Of(input, input.Service!))
            .DistinctBy(service => service.Id)
            .Where(BackendRules.MayBeBackend)
            .Where(IsChanged);

        bool IsChanged(Service next) =>
            before.Find<Service>(next.Id) is { } stored && !RolloutRules.HaveSameTasks(stored.Spec, next.Spec);
    }
}
