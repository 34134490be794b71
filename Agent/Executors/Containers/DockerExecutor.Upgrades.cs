using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Executors;

/// <content>Connects the engine with database upgrades, and with the check that asks for one.</content>
public sealed partial class DockerExecutor
{
    private static readonly TimeSpan CollationsLimit = TimeSpan.FromSeconds(30);

    private IBackupContainers? _taskContainers;

    /// <summary>Where the agent writes the secrets and configs of tasks.</summary>
    public string FilesDirectory { get; set; } = "";

    private IsolatedContainers Isolated => field ??= new IsolatedContainers(_engine.Client, FilesDirectory);

    /// <inheritdoc />
    public async Task<SuccessorRefusal?> CheckSuccessorAsync(
        SwarmTask task, ContainerSpec successor, CancellationToken cancellationToken)
    {
        if (successor.Mounts.Count == 0 || task.Spec.Container is null)
        {
            return null;
        }

        if (await JournalRisks.OfStopAsync(_engine.Client, task, cancellationToken) is { } risk)
        {
            return new SuccessorRefusal(risk);
        }

        var programs = new DockerContainerPrograms(_engine.Client, _isLocal);
        var id = await new ContainerName(task, _engine.Client.Containers).ResolveAsync(cancellationToken);
        if (await programs.DescribeAsync(id, cancellationToken) is not { } running)
        {
            return null;
        }

        var data = DatabaseServers.DataOf(running.Command, running)
            ?? running.Variables.GetValueOrDefault(DatabaseKind.PostgresData);
        if (data is null)
        {
            return null;
        }

        var library = new LibraryCheck(task, ProbeRunningAsync, () => ReadCollationsAsync(task, cancellationToken));
        return await new SuccessorCheck(task, data, ReadAsync, library)
            .FindRefusalAsync(successor, () => ProbeAsync(successor, FindSuccessorAsync));

        Task<string?> ReadAsync(string path) => programs.ReadTextAsync(id, path, cancellationToken);

        Task<PostgresImage?> ProbeRunningAsync() => ProbeAsync(task.Spec.Container, _ => FindRunningAsync());

        // Its tag may stand for the successor by now.
        async Task<string> FindRunningAsync() =>
            (await Errors.TranslateAsync(() => _engine.Client.Containers.InspectContainerAsync(id, cancellationToken)))
            .Image;

        // The engine may have the image under the name of its copy in the store.
        Task<string> FindSuccessorAsync(ContainerSpec present)
        {
            if (present.PullPolicy != ContainerSpec.Types.PullPolicy.Never)
            {
                present.PullPolicy = ContainerSpec.Types.PullPolicy.Missing;
            }

            return _engine.Images.RunAsync(present, taskId: "", cancellationToken);
        }

        async Task<PostgresImage?> ProbeAsync(ContainerSpec spec, Func<ContainerSpec, Task<string>> findImageAsync)
        {
            try
            {
                var present = spec.Clone();
                present.Image = await findImageAsync(present);
                var probe = new ImageProbe(_engine.Client, Isolated, TimeProvider.System);
                return await Errors.TranslateAsync(() => probe.RunAsync(present, task.Id, cancellationToken));
            }
            catch (Exception e) when (e is BackupException or TaskException { IsTemporary: false })
            {
                // Nothing is certain about an image without a shell.
                return null;
            }
        }
    }

    /// <inheritdoc />
    public async Task<IReadOnlyList<DatabaseCollation>?> ReadCollationsAsync(
        SwarmTask task, CancellationToken cancellationToken)
    {
        if (task.Spec.Container is not { Mounts.Count: > 0 })
        {
            return [];
        }

        using var timeout = new CancellationTokenSource(CollationsLimit, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var id = await new ContainerName(task, _engine.Client.Containers).ResolveAsync(either.Token);
            var running = await new DockerContainerPrograms(_engine.Client, _isLocal).DescribeAsync(id, either.Token);
            if (running is null || _taskContainers is not { } containers)
            {
                return null;
            }

            var hasPostgres = running.Variables.ContainsKey(DatabaseKind.PostgresData)
                || DatabaseSpecs.KindOf(task.Spec.Container) == DatabaseKind.Postgres;
            var shell = new ContainerShell((spec, stop) => containers.ExecAsync(task.Id, spec, stop));
            return hasPostgres ? await ServerCollations.ReadAsync(shell, task.Id, either.Token) : [];
        }
        catch (Exception e) when (e is TaskException or IOException || timeout.IsCancellationRequested)
        {
            return null;
        }
    }

    private ServerContainers StartUpgrades(TimeProvider time)
    {
        Isolated.CleanUp();
        return new ServerContainers(_engine, _engine.Images, Isolated, FilesDirectory, time);
    }
}
