using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.TaskLogs;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using ContainerStatus = SwarmOrleans.Contracts.ContainerStatus;
using PortStatus = SwarmOrleans.Contracts.PortStatus;

namespace SwarmOrleans.Agent.Executors;

/// <summary>Runs one task as a container. It finds the container by name, so it adopts a running one after the agent restarts.</summary>
internal sealed partial class DockerController(SwarmTask task, ITaskFiles files, Engine engine, TaskOverlay? overlay = null) : ITaskController
{
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);

    private readonly string _name = ContainerMapper.NameOf(task);
    private readonly ContainerName _names = new(task, engine.Client.Containers);
    private readonly ContainerSpec _spec = task.Spec.Container;
    private readonly IContainerOperations _containers = engine.Client.Containers;

    // The engine completes a request even if the caller cancels, so the next step must wait for it.
    private Task _request = Task.CompletedTask;
    private string? _image;
    private DockerLogs? _logs;
    private bool _keepsVolumes;

    // These requests have timed out, and the engine may still carry them out.
    private bool _isCreateInDoubt;
    private bool _isStartInDoubt;
    private TimeSpan? _stopTimeout;
    private List<string> _warnings = [];

    public IReadOnlyList<string> Warnings => _names.Warning is { } warning ? [.. _warnings, warning] : _warnings;

    public IReadOnlyList<string>? NestedVolumes { get; private set; }

    public IReadOnlyList<string>? UnmountedVolumes { get; private set; }

    public string? ServerVersion { get; private set; }

    public IPortScanner? PortScanner => engine.Routing.ChecksPorts
        ? new ContainerPortScanner(InspectAsync, engine.Routing, container => overlay?.ProxyTargetOf(container))
        : null;

    public string HealthOutput { get; private set; } = "";

    public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        _stopTimeout = task.StopTimeout?.ToTimeSpan();
        return Task.CompletedTask;
    }

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        try
        {
            await CreateAsync(cancellationToken);
        }
        catch (Exception e) when (e is not (OperationCanceledException or TaskException { IsTemporary: true }))
        {
            overlay?.Leave();
            throw;
        }
    }

    private async Task CreateAsync(CancellationToken cancellationToken)
    {
        if (overlay is null)
        {
            TaskOverlay.RequireNone(task);
        }

        if (HostAccessRules.MissingFlags(_spec.HostAccess, engine.Allowed) is { } flags)
        {
            throw new TaskException($"host access is not allowed: swarmd runs without {flags}");
        }

        // A later step may fail and be retried many times.
        _image ??= await HeldImages.FindAsync(
            engine.Client, task, spec => engine.Images.RunAsync(spec, task.Id, cancellationToken), cancellationToken);
        var pulled = task.Clone();
        pulled.Spec.Container.Image = _image;
        await ImageVolumeCheck.RequireAsync(engine.Client, pulled, cancellationToken);
        await SeedAsync(pulled.Spec.Container, cancellationToken);
        _warnings = await Errors.TranslateAsync(
            () => InheritedVolumes.TakeAsync(engine.Client, task, cancellationToken));
        await CreateVolumesAsync(pulled.Spec.Container, cancellationToken);
        var traits = await engine.TraitsAsync(cancellationToken);
        await files.WriteAsync(traits.Users, cancellationToken);
        await NetworksReadyAsync(cancellationToken);
        var secrets = await files.ReadVariablesAsync(cancellationToken);
        await RequestAsync(
            async () =>
            {
                var parameters = ContainerMapper.Map(await engine.ApiMounts.RedirectAsync(pulled), files, traits);
                parameters.Env = [.. secrets, .. parameters.Env ?? []];
                if (HeldImages.MarkOf(task) is { } mark)
                {
                    parameters.Labels![HeldImages.Label] = mark;
                }

                await engine.LogLimit.ApplyAsync(parameters, task.NodeId);
                await UnwrittenVolumes.MarkAsync(
                    engine.Client, task, () => engine.Networks.CreateAsync(task, parameters, CreateContainerAsync));
            },
            cancellationToken);
    }

    private async Task SeedAsync(ContainerSpec spec, CancellationToken cancellationToken)
    {
        if (spec.Secrets.Any(secret => ShippedArchive.Of(secret) is { IsSeed: true }))
        {
            await Errors.TranslateAsync(() => UnwrittenVolumes.MarkAsync(
                engine.Client, task, () => engine.Seeder.SeedAsync(spec, files, cancellationToken)));
        }
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        // A container that has already run is not restarted; the wait reports its exit.
        var container = await RequireAsync(cancellationToken);
        if (container.State?.Status is null or "" or "created")
        {
            await StartContainerAsync(cancellationToken);
        }

        await (overlay?.AttachAsync(() => RequireAsync(cancellationToken), cancellationToken) ?? Task.CompletedTask);
    }

    private async Task StartContainerAsync(CancellationToken cancellationToken)
    {
        await engine.ApiMounts.Attaching.WaitAsync(cancellationToken);
        var cause = await JournalRisks.OfStartAsync(engine.Client, task, cancellationToken);
        if (cause is not null && await RequireAsync(cancellationToken) is { State.Status: "created" })
        {
            throw new TaskException(cause);
        }

        await engine.Databases.RequireCommitsAsync(task, cancellationToken);
        await NetworksReadyAsync(cancellationToken);
        await _names.TakeAsync(cancellationToken);
        var id = await _names.ResolveAsync(cancellationToken);
        await engine.Starts.WaitAsync(cancellationToken);
        try
        {
            await RequestAsync(() => SendStartAsync(id), cancellationToken);
        }
        finally
        {
            engine.Starts.Release();
        }
    }

    private async Task SendStartAsync(string id)
    {
        try
        {
            await _containers.StartContainerAsync(id, new ContainerStartParameters(), CancellationToken.None);
        }
        catch (EngineTimeoutException)
        {
            _isStartInDoubt = true;
            throw;
        }
    }

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        var container = overlay is null ? null : await InspectAsync(cancellationToken);
        overlay?.SetRunning(container?.State?.Pid ?? 0);
        var id = await _names.ResolveAsync(cancellationToken);
        var end = await Errors.TranslateAsync(() => _containers.WaitContainerAsync(id, cancellationToken));
        var code = end.StatusCode;
        if (code >= 0)
        {
            // Before the next engine call, which fails if the container exited because the engine is shutting down.
            // A negative code is an aborted wait.
            overlay?.Leave();
            await KeepCommitsAsync(cancellationToken);
        }

        if (code != 0)
        {
            var exited = await InspectAsync(cancellationToken);
            if (code < 0 && exited?.State is { Running: true })
            {
                throw new TaskException("the Docker engine has aborted the wait", isTemporary: true);
            }

            if (await IsInterruptedJobAsync(exited, cancellationToken))
            {
                throw new JobInterruptedException();
            }

            throw TaskException.OfExit(code, await CauseOfExitAsync(exited, cancellationToken));
        }
    }

    public Task AfterFailureAsync(CancellationToken cancellationToken)
    {
        overlay?.Leave();
        return Task.CompletedTask;
    }

    private async Task KeepCommitsAsync(CancellationToken cancellationToken)
    {
        if (BoundDatabases.WrittenPathsOf(task).Any() && await InspectAsync(cancellationToken) is { } container)
        {
            await engine.Databases.KeepCommitsAsync(task.Id, container, mayRestart: false, cancellationToken);
        }
    }

    private async Task<bool> IsInterruptedJobAsync(
        ContainerInspectResponse? exited, CancellationToken cancellationToken) =>
        task.JobIteration is not null
        && exited is not null
        && await ExitCauses.IsInterruptedAsync(
            engine.Client, ContainerObservations.Of(exited), TimeProvider.System, cancellationToken);

    private async Task<string> CauseOfExitAsync(ContainerInspectResponse? exited, CancellationToken cancellationToken)
    {
        if (exited?.State is not { Error: null or "", OOMKilled: true })
        {
            return exited?.State?.Error ?? "";
        }

        var isOutOfMemory = await ExitCauses.IsOutOfMemoryAsync(
            engine.Client, ContainerObservations.Of(exited), TimeProvider.System, cancellationToken);
        return isOutOfMemory ? Errors.OutOfMemory : "";
    }

    public async Task ShutdownAsync(CancellationToken cancellationToken)
    {
        await DrainAsync(_stopTimeout, cancellationToken);
        await StopAsync(cancellationToken);
        if (_isStartInDoubt && await InspectAsync(cancellationToken) is { State.Status: "created" or "running" } late)
        {
            // Only its removal keeps the engine from starting it after the stop.
            var parameters = new ContainerRemoveParameters { Force = true };
            await EndAsync(() => _containers.RemoveContainerAsync(late.ID, parameters, cancellationToken));
        }
    }

    public void Abandon() => overlay?.Leave();

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        overlay?.Withdraw();
        await StopContainerAsync(_stopTimeout, cancellationToken);
        overlay?.Leave();
        await KeepCommitsAsync(cancellationToken);
    }

    private async Task StopContainerAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        await RequestEndedAsync(cancellationToken);
        var id = await _names.ResolveAsync(cancellationToken);
        var grace = GraceOf(timeout);
        await EndAsync(() => _containers.StopContainerAsync(
            id, new ContainerStopParameters { WaitBeforeKillSeconds = (uint)Math.Max(0, grace.TotalSeconds) }, cancellationToken));
    }

    public void KeepVolumes() => _keepsVolumes = true;

    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await ShutdownAsync(cancellationToken);
        var id = await _names.ResolveAsync(cancellationToken);
        await EndAsync(() => _containers.RemoveContainerAsync(
            id, new ContainerRemoveParameters { Force = true, RemoveVolumes = !_keepsVolumes }, cancellationToken));
        await EndAsync(() => engine.Networks.RemoveAsync(task));
    }

    public async Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) => await InspectAsync(cancellationToken) is { } container
        ? new ContainerStatus { ContainerId = container.ID, Pid = (int)(container.State?.Pid ?? 0), ExitCode = (int)(container.State?.ExitCode ?? 0) }
        : null;

    public async Task<PortStatus?> GetPortsAsync(CancellationToken cancellationToken) => HostPorts.Of(task).Any()
        ? ContainerPorts.StatusOf((await InspectAsync(cancellationToken))?.NetworkSettings?.Ports)
        : null;

    public IAsyncEnumerable<LogMessage> ReadLogsAsync(
        LogSubscriptionOptions options, CancellationToken cancellationToken)
    {
        _logs ??= new DockerLogs(engine.Client, _names.ResolveAsync);
        return _logs.ReadAsync(options, cancellationToken);
    }

    public async Task<IExecChannel> OpenAsync(ExecRequest request, CancellationToken cancellationToken)
    {
        var id = await _names.ResolveAsync(cancellationToken);
        return await ContainerChannels.OpenAsync(engine.Client, id, request, cancellationToken);
    }

    public async Task<TaskInspection> InspectAsync(bool listsProcesses, CancellationToken cancellationToken)
    {
        var container = await InspectAsync(cancellationToken);
        var inspection = ContainerInspection.Of(container);
        if (listsProcesses && inspection.IsRunning)
        {
            await inspection.AddProcessesAsync(_containers, container!.ID, cancellationToken);
        }

        return inspection;
    }

    public ValueTask DisposeAsync()
    {
        engine.Databases.Forget(task);
        return ValueTask.CompletedTask;
    }

    private Task NetworksReadyAsync(CancellationToken cancellationToken) => overlay?.ReadyAsync(cancellationToken) ?? Task.CompletedTask;

    // Retried until the engine confirms that the container has stopped or is gone.
    private static Task EndAsync(Func<Task> call) => Errors.TranslateAsync(
        async () =>
        {
            try
            {
                await call();
            }
            catch (DockerApiException e) when (e.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.NotModified or HttpStatusCode.Conflict)
            {
                // Gone, stopped, or being removed already.
            }
        },
        isRepeated: true);

    private async Task RequestAsync(Func<Task> request, CancellationToken cancellationToken)
    {
        await RequestEndedAsync(cancellationToken);
        _request = Errors.TranslateAsync(request);
        await _request.WaitAsync(cancellationToken);
    }

    private async Task RequestEndedAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAny(_request).WaitAsync(cancellationToken);
        _ = _request.Exception;
    }

    private async Task CreateContainerAsync(CreateContainerParameters parameters)
    {
        try
        {
            await _containers.CreateContainerAsync(parameters, CancellationToken.None);
        }
        catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.Conflict)
        {
            // It was created before a restart of the agent. If the conflict is another one, there is none to start.
            if (_isCreateInDoubt && await InspectAsync(CancellationToken.None) is null)
            {
                throw new TaskException("the engine is still creating the container", isTemporary: true, inner: e);
            }
        }
        catch (EngineTimeoutException)
        {
            _isCreateInDoubt = true;
            throw;
        }
    }

    private async Task CreateVolumesAsync(ContainerSpec spec, CancellationToken cancellationToken)
    {
        await Errors.TranslateAsync(() => BoundVolumeCheck.RequireAsync(engine.Client, spec, _name));
        foreach (var mount in spec.Mounts)
        {
            if (mount is { Type: Contracts.Mount.Types.Type.Volume, Source.Length: > 0, VolumeOptions.DriverConfig: { } driver })
            {
                var parameters = new VolumesCreateParameters
                {
                    Name = mount.Source,
                    Driver = driver.Name,
                    DriverOpts = new Dictionary<string, string>(driver.Options),
                    Labels = new Dictionary<string, string>(mount.VolumeOptions.Labels),
                };
                await Errors.TranslateAsync(() => engine.Client.Volumes.CreateAsync(parameters, cancellationToken));
            }
        }
    }

    // A check that runs while the container stops fails for that reason.
    private void NoteHealth(ContainerInspectResponse? container)
    {
        if (container?.State?.Running == true)
        {
            HealthOutput = HealthCheckOutput.Of(container);
        }
    }

    private async Task<ContainerInspectResponse> RequireAsync(CancellationToken cancellationToken) =>
        await InspectAsync(cancellationToken) ?? throw new TaskException("the container no longer exists");

    private Task<ContainerInspectResponse?> InspectAsync(CancellationToken cancellationToken) => Errors.TranslateAsync<ContainerInspectResponse?>(
        async () =>
        {
            try
            {
                var id = await _names.ResolveAsync(cancellationToken);
                var container = await _containers.InspectContainerAsync(id, cancellationToken);
                NestedVolumes ??= ImageVolumeCheck.NestedAmong(_spec, container.Config?.Volumes?.Keys ?? []);
                UnmountedVolumes ??= ImageVolumeCheck.UnmountedAmong(_spec, container.Config?.Volumes?.Keys ?? []);
                ServerVersion ??= ServerSeries.Of(_spec, container.Config?.Env ?? []);
                return container;
            }
            catch (DockerApiException e) when (e.StatusCode == HttpStatusCode.NotFound)
            {
                return null;
            }
        },
        isRepeated: true);
}
