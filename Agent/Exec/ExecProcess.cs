using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Exec;

/// <summary>An additional process in a running container.</summary>
internal sealed class ExecProcess(IExecOperations engine, string id, MultiplexedStream connection, ExecSpec spec) : AttachedProcess(connection, spec)
{
    private static readonly Backoff Polls = new(TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(1));

    public static async Task<IExecChannel> StartAsync(IExecOperations engine, string container, ExecSpec spec, CancellationToken cancellationToken)
    {
        var size = spec.Terminal is { } terminal ? new ConsoleSize { Height = terminal.Rows, Width = terminal.Columns } : null;
        var parameters = new ContainerExecCreateParameters
        {
            Cmd = [.. spec.Command],
            Env = [.. spec.Env],
            User = spec.User,
            WorkingDir = spec.Dir,
            TTY = size is not null,
            ConsoleSize = size!,
            AttachStdin = spec.Stdin,
            AttachStdout = true,
            AttachStderr = true,
        };
        var id = (await engine.CreateContainerExecAsync(container, parameters, cancellationToken)).ID;
        return new ExecProcess(engine, id, await engine.StartContainerExecAsync(id, new ContainerExecStartParameters { TTY = parameters.TTY, ConsoleSize = size! }, cancellationToken), spec);
    }

    protected override async Task<long> WaitAsync(CancellationToken cancellationToken) =>
        (await InspectUntilAsync(exec => !exec.Running, cancellationToken)).ExitCode ?? throw new TaskException("the Docker engine reported no exit status");

    protected override Task ResizeAsync(ContainerResizeParameters size, CancellationToken cancellationToken) => engine.ResizeExecTtyAsync(id, size, cancellationToken);

    // The Engine API cannot signal an exec. The runtime makes it the leader of a session and a process group.
    protected override async Task KillAsync(int signal, CancellationToken cancellationToken)
    {
        var exec = await InspectUntilAsync(e => e.Pid > 0 || e.ExitCode is not null, cancellationToken);
        if (!exec.Running)
        {
            return;
        }

        var isVisible = ContainerChannels.IsVisible(exec.Pid, exec.ContainerID);
        if (isVisible && CommandEnding.IsNeededIn(exec.ContainerID))
        {
            if (!await CommandEnding.SignalAsync((int)exec.Pid, signal).WaitAsync(cancellationToken))
            {
                throw new TaskException(
                    "cannot signal the command, which is still running: without ptrace, that could crash PostgreSQL");
            }
        }
        else if (!isVisible || !UnixSignals.SendToGroup((int)exec.Pid, signal))
        {
            throw new TaskException("cannot signal the command, which may still be running: swarmd must run as root, in the Docker engine's PID namespace");
        }
    }

    private async Task<ContainerExecInspectResponse> InspectUntilAsync(Func<ContainerExecInspectResponse, bool> isSettled, CancellationToken cancellationToken)
    {
        for (var delay = Polls.First; ; delay = Polls.After(delay))
        {
            if (await engine.InspectContainerExecAsync(id, cancellationToken) is var exec && isSettled(exec))
            {
                return exec;
            }

            await Task.Delay(delay, cancellationToken);
        }
    }
}
