using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary>
/// Waits for services that start in dependency order. The managers keep that order for starts, which are stored
/// already. For restarts, this class sends the commands in order.
/// </summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="commander">Sends the commands.</param>
/// <param name="services">The services that the command is about. It waits for no other.</param>
internal sealed class OrderedStart(
    GlobalOptions globals, ParseResult result, ServiceCommander commander, IReadOnlyList<Service> services)
{
    private static readonly TimeSpan DependencyGrace = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, Service> _services = services.ToDictionary(s => s.Spec.Annotations.Name);
    private readonly DependencyGraph _graph = new(services.Select(service => service.Spec));
    private readonly List<ServiceFailure> _failures = [];
    private readonly HashSet<string> _warnings = new(StringComparer.Ordinal);

    public required IStackDisplay Display { get; init; }

    /// <summary>The ids of the services that no deployment has just changed.</summary>
    public required HashSet<string> Unchanged { get; init; }

    /// <summary>The command may have added replicas to them.</summary>
    public bool IsScaled { get; init; }

    /// <summary>The names of the services that must exit.</summary>
    public required HashSet<string> Migrations { get; init; }

    public WaitGoal Goal { get; init; } = WaitGoal.Started;

    /// <summary>A service that is not deployed, and whose dependencies must be met in the end; null for none.</summary>
    public ServiceSpec? OneOff { get; init; }

    /// <summary>The release that judges its services; null for none.</summary>
    public ReleaseWatch? Release { get; init; }

    /// <summary>Collects the names of the optional dependencies that have failed.</summary>
    public HashSet<string> Tolerated { get; init; } = [];

    /// <param name="action">Start or restart.</param>
    /// <param name="names">The services that get the command.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <returns>The services that have failed or, if the goal is only their start, cannot be placed.</returns>
    public async Task<IReadOnlyList<ServiceFailure>> RunAsync(
        Action action, IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        if (action == Action.Start)
        {
            foreach (var name in _graph.StartOrder(names).SelectMany(group => group))
            {
                Display.Begin(name, "Starting", commander.Output);
            }
        }
        else
        {
            await RestartInOrderAsync(names, cancellationToken);
        }

        await WaitForAllAsync(cancellationToken);
        Display.End();
        return _failures;
    }

    private async Task RestartInOrderAsync(IReadOnlyCollection<string> names, CancellationToken cancellationToken)
    {
        var commanded = new HashSet<string>(StringComparer.Ordinal);
        foreach (var group in _graph.StartOrder(names))
        {
            await WaitForDependenciesAsync(WithoutBlocked(group), cancellationToken);
            var ready = WithoutBlocked(group);
            foreach (var name in ready)
            {
                Display.Begin(name, "Restarting", commander.Output);
            }

            await commander.RunAsync(Action.Restart, ready.Select(name => _services[name]), cancellationToken);
            commanded.UnionWith(ready);
        }

        foreach (var name in names.Except(commanded))
        {
            Warn($"{name} was not restarted, because of its dependencies");
        }
    }

    private List<string> WithoutBlocked(IEnumerable<string> names) =>
        [.. names.Except(_graph.WithDependants(_failures.Select(failure => failure.Service)))];

    private async Task WaitForDependenciesAsync(List<string> group, CancellationToken cancellationToken)
    {
        var goals = _graph.GoalsAmong(_graph.WithDependencies(group));
        foreach (var name in group)
        {
            // A start during a held rollout would start the previous spec.
            goals[name] = WaitGoal.Released;
        }

        var migrations = StackWait.JobsAmong(goals.Keys.Select(name => _services[name].Spec));
        var failures = await WaitAsync(goals, [.. migrations], cancellationToken);
        _failures.AddRange(failures.Where(f => group.Contains(f.Service) || !_graph.IsOptional(f.Service)));
    }

    private async Task WaitForAllAsync(CancellationToken cancellationToken)
    {
        var names = WithoutBlocked(_services.Keys);
        if (Goal != WaitGoal.Started)
        {
            var same = names.ToDictionary(name => name, _ => Goal);
            _failures.AddRange(await WaitAsync(same, Migrations, cancellationToken));
            return;
        }

        var graph = OneOff is null ? _graph : new DependencyGraph([.. services.Select(s => s.Spec), OneOff]);
        var goals = graph.GoalsAmong(OneOff is null ? names : [.. names, OneOff.Annotations.Name]);
        goals.Remove(OneOff?.Annotations.Name ?? "");
        foreach (var name in names.Where(Migrations.Contains))
        {
            goals[name] = WaitGoal.Healthy;
        }

        foreach (var failure in await WaitAsync(goals, Migrations, cancellationToken))
        {
            if (graph.IsOptional(failure.Service) && goals[failure.Service] == WaitGoal.Healthy)
            {
                Warn($"the optional dependency {failure.Service} is not met: {failure.Reason}");
                Tolerated.Add(failure.Service);
            }
            else
            {
                _failures.Add(failure);
            }
        }
    }

    private async Task<IReadOnlyList<ServiceFailure>> WaitAsync(
        Dictionary<string, WaitGoal> goals, HashSet<string> migrations, CancellationToken cancellationToken)
    {
        var reader = new AssessmentReader(globals.Connect(result));
        var wait = new StackWait(reader.ReadAsync, Display, TimeProvider.System)
        {
            Goals = goals,
            Jobs = migrations,
            Unchanged = Unchanged,
            IsScaled = IsScaled,
            EndsIfUnplaced = Goal == WaitGoal.Started,
            DependencyGrace = DependencyGrace,
            Release = Release,
        };
        try
        {
            return await wait.RunAsync(goals.Keys.Select(name => _services[name].Id), cancellationToken);
        }
        finally
        {
            foreach (var warning in wait.Warnings)
            {
                Warn(warning);
            }
        }
    }

    private void Warn(string warning)
    {
        if (_warnings.Add(warning))
        {
            StackReport.Warn(globals, [warning]);
        }
    }
}
