using System.Net;
using Docker.DotNet;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using ContainerInspectResponse = Docker.DotNet.Models.ContainerInspectResponse;

namespace SwarmOrleans.Agent.Executors;

// The container as its supervisor sees it. The engine's own restart policy stays off: it knows no volume guard.
internal sealed partial class DockerController : IRestartableContainer
{
    private static readonly string[] StateEvents = ["start", "die", "pause", "unpause", "health_status", "destroy"];

    public IRestartableContainer Restartable => this;

    async Task<ContainerObservation> IRestartableContainer.ObserveAsync(CancellationToken cancellationToken)
    {
        await RequestEndedAsync(cancellationToken);
        var wasPausedByBackup = engine.BackupPauses.Watch();
        var container = await RequireAsync(cancellationToken);
        if (container.State is { Paused: true } state && wasPausedByBackup(container.ID))
        {
            state.Paused = false;
        }

        if (ContainerHealth.HasFailed(container) && engine.LoadingVolumes.AreMountedBy(container))
        {
            container.State!.Health!.Status = "starting";
        }

        await TryKeepCommitsAsync(container, cancellationToken);
        NoteHealth(container);
        return ContainerObservations.Of(container);
    }

    // Without a restart policy the container stays down, and a backup then reads only the file on the host.
    private async Task TryKeepCommitsAsync(ContainerInspectResponse container, CancellationToken cancellationToken)
    {
        try
        {
            await engine.Databases.KeepCommitsAsync(task.Id, container, mayRestart: true, cancellationToken);
        }
        catch (TaskException)
        {
            // A restart in place still has the journal, and the container's removal tries again.
        }
    }

    IDisposable IRestartableContainer.Watch(string containerId, AsyncSignal changed, Action exited, TimeProvider time)
    {
        (string, string)[] filters = [("container", containerId), .. StateEvents.Select(name => ("event", name))];
        return new EngineEventSignal(engine.Client, time, changed, filters, message =>
        {
            if (message.Action == "die")
            {
                exited();
            }
        });
    }

    async Task IRestartableContainer.RestoreAsync(CancellationToken cancellationToken)
    {
        if (!files.AreWritten)
        {
            await files.WriteAsync((await engine.TraitsAsync(cancellationToken)).Users, cancellationToken);
        }
    }

    async Task IRestartableContainer.StartAsync(CancellationToken cancellationToken)
    {
        try
        {
            await StartContainerAsync(cancellationToken);
        }
        catch (TaskException e) when (e is { IsTemporary: false, InnerException: DockerApiException refusal }
            && refusal.StatusCode != HttpStatusCode.NotFound
            && !HasDirectoryForFile(e.Message))
        {
            // If the container or one of its networks is gone, only a new task helps.
            throw new StartRefusedException(e.Message, e);
        }
    }

    // The engine binds a directory in place of a missing file. The container keeps it when the file has returned.
    private bool HasDirectoryForFile(string error) =>
        error.Contains("not a directory", StringComparison.Ordinal)
        && task.Spec.Container.Mounts.Any(mount => mount.Type == Mount.Types.Type.Bind
            && error.Contains(mount.Source, StringComparison.Ordinal)
            && HostSources.Local.IsFile(mount.Source));

    async Task IRestartableContainer.AttachAsync(CancellationToken cancellationToken)
    {
        if (overlay is null)
        {
            return;
        }

        await overlay.AttachAsync(() => RequireAsync(cancellationToken), cancellationToken);
        overlay.SetRunning((await RequireAsync(cancellationToken)).State?.Pid ?? 0);
    }

    void IRestartableContainer.Withdraw() => overlay?.Withdraw();

    void IRestartableContainer.Readmit() => overlay?.Readmit();

    Task IRestartableContainer.DrainAsync(TimeSpan? timeout, CancellationToken cancellationToken) =>
        task.IsRouted() ? DrainAsync(timeout, cancellationToken) : Task.CompletedTask;

    async Task IRestartableContainer.StopAsync(TimeSpan? timeout, CancellationToken cancellationToken)
    {
        overlay?.Withdraw();
        await StopContainerAsync(timeout, cancellationToken);
        if (BoundDatabases.WrittenPathsOf(task).Any() && await InspectAsync(cancellationToken) is { } stopped)
        {
            await TryKeepCommitsAsync(stopped, cancellationToken);
        }
    }

    async Task IRestartableContainer.UnpauseAsync(CancellationToken cancellationToken)
    {
        var id = await _names.ResolveAsync(cancellationToken);
        await EndAsync(() => _containers.UnpauseContainerAsync(id, cancellationToken));
    }

    Task<ContainerExit.Types.Cause> IRestartableContainer.FindCauseAsync(
        ContainerObservation exited, TimeProvider time, CancellationToken cancellationToken) =>
        ExitCauses.FindAsync(engine.Client, exited, time, cancellationToken);
}
