using System.Diagnostics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Swarms;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>Runs a scenario with Docker Compose on the lab's client, and with swarmctl on its only node.</summary>
internal sealed class Comparison(TestLab lab, Scenario scenario)
{
    private const int SettleSeconds = 45;
    private const int RecoverySeconds = 300;

    // A replica's crash is forgotten once it has run for a minute.
    private static readonly TimeSpan CrashMemory = TimeSpan.FromSeconds(62);

    private readonly Site _compose = new(lab.Client, "docker-compose", scenario.Project);
    private readonly Site _swarm = new(lab.Hosts[0], "swarmctl compose", scenario.Project);
    private readonly HashSet<string> _exited = [];
    private readonly HashSet<string> _removed = [];
    private readonly List<string> _log = [];
    private readonly Dictionary<string, Stopwatch> _sinceCrash = [];
    private List<Container> _running = [];
    private Project _project = scenario.Project;

    /// <summary>The intended differences that have occurred.</summary>
    public HashSet<IntendedDifference> Seen { get; } = [];

    /// <summary>The steps so far, with their output and times.</summary>
    public string Log => string.Join('\n', _log);

    /// <returns>The first difference that is not intended, or null.</returns>
    public async Task<string?> RunAsync()
    {
        await OnBothAsync(site => site.WriteAsync(scenario.Project));
        foreach (var (index, step) in scenario.Steps.Index())
        {
            var watch = Stopwatch.StartNew();
            _log.Add($"--- {index + 1}. {step}");
            try
            {
                await TakeAsync(step);
                await CompareAsync(step, mark: $"{index + 1}");
            }
            catch (LabException e)
            {
                return $"step {index + 1} ({step}): {e.Message}";
            }

            _log.Add($"took {watch.Elapsed.TotalSeconds:0.0} s");
        }

        return null;
    }

    /// <summary>Leaves both hosts ready for the next scenario.</summary>
    public Task CleanUpAsync() => OnBothAsync(site => site.CleanUpAsync());

    private static async Task CrashAsync(Site site, string key)
    {
        if (await FirstRunningAsync(site, key) is not { } victim)
        {
            return;
        }

        await site.Host.RunAsync("bash", "-c", $"kill -KILL {victim.ProcessId}");
        await Wait.UntilAsync(
            $"the engine of {site.Host} notices the crash",
            async () => (await site.ContainersAsync()).TrueForAll(other => other.ProcessId != victim.ProcessId));
    }

    private static async Task StopAsync(Site site, string key)
    {
        if (await FirstRunningAsync(site, key) is { } container)
        {
            await site.Host.Engine.DockerAsync("stop", container.Id);
        }
    }

    private static async Task<Container?> FirstRunningAsync(Site site, string key) =>
        (await site.ContainersAsync()).Find(container => container.Key == key && container.IsRunning);

    private static async Task<List<Container>> UntilSettledAsync(Site site)
    {
        List<Container> running = [];
        await Wait.UntilAsync($"{site.Host} settles", async () =>
        {
            running = await site.SettledAsync();
            return true;
        });
        return running;
    }

    private static bool IsSettled(SwarmTask task, List<Container> running)
    {
        var isRunning = running.Exists(container => container.Id == task.Status.Container?.ContainerId);
        if (task.Status.State > TaskState.Running)
        {
            return !isRunning;
        }

        var isReported = task.LivePhase() == (isRunning ? Phase.Running : Phase.Stopped);
        return task.DesiredState == TaskState.Running && isReported;
    }

    private Task OnBothAsync(Func<Site, Task> action) => Task.WhenAll(action(_compose), action(_swarm));

    private Task TakeAsync(Step step) => step switch
    {
        Step.Command command => RunCommandAsync(command),
        Step.Edit edit => EditAsync(edit.Project),
        Step.Crash crash => OnBothAsync(site => CrashAsync(site, crash.Key)),
        Step.ToolStop stop => OnBothAsync(site => StopAsync(site, stop.Key)),
        _ => RestartEnginesAsync(),
    };

    private Task EditAsync(Project project)
    {
        _project = project;
        return OnBothAsync(site => site.WriteAsync(project));
    }

    private async Task WaitIfScalingDownAfterCrashAsync(Step.Command command)
    {
        foreach (var server in _project.Servers.Where(server => !server.HasNamedVolume && !server.HasAnonymousVolume))
        {
            var replicas = _running.Count(container => container.Key == server.Key);
            var isScaledDown = command.ReplicasOf(server) < replicas;
            if (isScaledDown && _sinceCrash.Remove(server.Key, out var watch))
            {
                Seen.Add(IntendedDifference.RemovesCrashed);
                var left = CrashMemory - watch.Elapsed;
                await Task.Delay(left > TimeSpan.Zero ? left : TimeSpan.Zero, TestContext.Current.CancellationToken);
            }
        }
    }

    private async Task RunCommandAsync(Step.Command command)
    {
        await WaitIfScalingDownAfterCrashAsync(command);
        var before = await _compose.ContainersAsync();
        var results = await Task.WhenAll(
            _compose.ComposeAsync(command.Line), _swarm.ComposeAsync(command.Line, RecoverySeconds));
        var left = (await _compose.ContainersAsync()).Select(container => container.Replica);
        if (command.DeletesVolumes)
        {
            _removed.Clear();
        }
        else
        {
            _removed.UnionWith(before.Select(container => container.Replica).Except(left));
        }

        var expected = results[0];
        var actual = results[1];
        _log.Add($"Compose, exit status {expected.ExitCode}:\n{expected.StandardOutput}{expected.StandardError}");
        _log.Add($"swarmctl, exit status {actual.ExitCode}:\n{actual.StandardOutput}{actual.StandardError}");

        // The programs have different codes for their own errors.
        var isSame = command.IsRun ? expected.ExitCode == actual.ExitCode : expected.IsSuccess == actual.IsSuccess;
        if (!isSame)
        {
            throw new LabException($"exit status {expected.ExitCode} with Compose, {actual.ExitCode} with swarmctl");
        }

        if (actual.RunTime.TotalSeconds > Site.CommandSeconds)
        {
            var output = actual.StandardOutput + actual.StandardError;
            if (!output.Contains("it has crashed repeatedly", StringComparison.Ordinal))
            {
                throw new LabException($"swarmctl took {actual.RunTime.TotalSeconds:0} s");
            }

            Seen.Add(IntendedDifference.AwaitsRecovery);
        }

        if ((command.IsRun || command.IsQuery) && expected.StandardOutput != actual.StandardOutput)
        {
            throw new LabException(
                $"output \"{expected.StandardOutput}\" with Compose, \"{actual.StandardOutput}\" with swarmctl");
        }
    }

    private async Task RestartEnginesAsync()
    {
        await OnBothAsync(site => site.Host.Engine.RestartAsync());
        var running = await _compose.ContainersAsync();
        foreach (var revived in running.Where(c => c.IsRunning && !_running.Exists(before => before.Id == c.Id)))
        {
            Seen.Add(IntendedDifference.StaysStopped);
            await _compose.Host.Engine.DockerAsync("stop", revived.Id);
        }
    }

    private async Task CompareAsync(Step step, string mark)
    {
        if (step is Step.Edit)
        {
            return;
        }

        var reference = await UntilSettledAsync(_compose);
        var facts = _compose.Observe(reference);
        var names = await _compose.ResolveAsync(reference);
        List<Container> running = [];
        await Wait.UntilAsync(
            "the swarm settles in Compose's state",
            async () =>
            {
                running = await _swarm.SettledAsync();
                var intended = RequireSame(facts, _swarm.Observe(running));
                await RequireManagersSettledAsync(running);
                intended.AddRange(RequireSame(names, await _swarm.ResolveAsync(running)));
                Seen.UnionWith(intended);
                return true;
            },
            SettleSeconds);

        var replicas = reference.ConvertAll(container => container.Replica);
        if (step is Step.Crash crash)
        {
            _sinceCrash[crash.Key] = Stopwatch.StartNew();
            _exited.UnionWith(_running.Select(container => container.Replica));
        }

        _exited.ExceptWith(replicas);
        _running = reference;
        _compose.Mark(reference, mark);
        _swarm.Mark(running, mark);
    }

    // Otherwise a state could pass just before the managers react to the step.
    private async Task RequireManagersSettledAsync(List<Container> running)
    {
        var tasks = (await lab.Swarm.Control.ListTasksAsync(new ListTasksRequest(), Swarm.Deadline)).Tasks;
        if (tasks.FirstOrDefault(task => task.Spec.Container is not null && !IsSettled(task, running)) is { } busy)
        {
            throw new LabException(
                $"task {busy.ServiceAnnotations.Name}.{busy.Slot} should be {busy.DesiredState}: {busy.Status}");
        }
    }

    /// <returns>The intended differences between them.</returns>
    private List<IntendedDifference> RequireSame(Dictionary<Fact, string> expected, Dictionary<Fact, string> actual)
    {
        var intended = new List<IntendedDifference>();
        var faults = new List<Mismatch>();
        foreach (var fact in expected.Keys.Union(actual.Keys))
        {
            var mismatch = new Mismatch(
                fact, expected.GetValueOrDefault(fact, Fact.Absent), actual.GetValueOrDefault(fact, Fact.Absent))
            {
                HasExited = _exited.Contains(fact.Subject),
                WasRemoved = _removed.Contains(fact.Subject),
            };
            if (mismatch.Compose == mismatch.Swarm)
            {
                continue;
            }

            if (IntendedDifference.All.FirstOrDefault(difference => difference.Explains(mismatch)) is { } known)
            {
                intended.Add(known);
            }
            else
            {
                faults.Add(mismatch);
            }
        }

        if (faults.Count > 0)
        {
            throw new LabException(string.Join('\n', faults));
        }

        return intended;
    }
}
