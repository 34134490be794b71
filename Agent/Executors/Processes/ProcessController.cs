using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Routes;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Executors;

/// <summary>One task as a process. All it knows is in the task's directory, so that it works the same after a restart of the agent.</summary>
internal sealed class ProcessController(
    SwarmTask task,
    ITaskFiles files,
    string directory,
    OutputLimit limit,
    SemaphoreSlim starting,
    NodeRouting routing,
    TimeProvider time) : ITaskController
{
    // The shim must be no child of the agent, or it would end with the agent's process tree.
    private static readonly string[] InBackground = ["/bin/sh", "-c", "\"$@\" &", "sh"];

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DefaultGrace = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MarkPeriod = TimeSpan.FromSeconds(1);

    private readonly ProcessFiles _files = new(directory);
    private readonly ContainerSpec _spec = task.Spec.Container;
    private readonly ProcessLimits _limits = new(task);
    private readonly OutputMarks _marks = new(directory, time);
    private readonly ExecRecords _sessions = new(directory);
    private IReadOnlyList<string> _secretVariables = [];
    private TimeSpan? _stopTimeout;
    private bool _hasLaunched;

    public IPortScanner? PortScanner => routing.ChecksPorts ? new ProcessPortScanner(_files, routing, time) : null;

    // Null for the agent's own. Asked for when it is needed: a process goes on although its user has been deleted.
    private UnixUser? User => UserOf(_spec);

    public Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        _stopTimeout = task.StopTimeout?.ToTimeSpan();
        return Task.CompletedTask;
    }

    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(directory);
        if (_spec.Dir.Length > 0 && !Directory.Exists(_spec.Dir))
        {
            throw new TaskException($"working directory {_spec.Dir} does not exist");
        }

        await files.WriteAsync(User is { } user ? new TaskUsers(user.User, user.Group, IsShifted: false) : TaskUsers.Same, cancellationToken);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (task.Spec.OneOff is not null)
        {
            // Its command is the process of its session.
            return;
        }

        if (!_files.HasBegun)
        {
            _secretVariables = await files.ReadVariablesAsync(cancellationToken);
            await starting.WaitAsync(cancellationToken);
            try
            {
                await Task.Run(Launch, CancellationToken.None);
                _hasLaunched = true;
            }
            finally
            {
                starting.Release();
            }
        }

        // The shim tells its process's number as the last thing before it waits for it.
        var began = time.GetTimestamp();
        while (_files.ProcessId is null)
        {
            if (time.GetElapsedTime(began) > StartTimeout)
            {
                throw new TaskException("the process could not be started");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(5), time, cancellationToken);
        }
    }

    public async Task WaitAsync(CancellationToken cancellationToken)
    {
        await (task.Spec.OneOff is null ? Task.CompletedTask : Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken));
        if (task.JobIteration is not null && !_hasLaunched && !_files.IsShimAlive && _files.ExitCode is null)
        {
            throw new JobInterruptedException();
        }

        var marked = time.GetTimestamp();
        var (stdout, stderr) = (0L, 0L);
        while (_files.ExitCode is null)
        {
            if (time.GetElapsedTime(marked) >= MarkPeriod)
            {
                _marks.Update();
                stdout = limit.Apply(Path.Combine(directory, "stdout"), stdout);
                stderr = limit.Apply(Path.Combine(directory, "stderr"), stderr);
                marked = time.GetTimestamp();
            }

            if (!_files.IsShimAlive && _files.ExitCode is null)
            {
                throw new TaskException("the task's process and its shim were killed");
            }

            await Task.Delay(PollPeriod, time, cancellationToken);
        }

        _marks.Update();
        _sessions.KillAll();
        if (_files.ExitCode is { } code and not 0)
        {
            var cause = _files.Error is { } error ? $": {error}" : "";
            throw new TaskException($"task: non-zero exit ({code}){cause}", exitCode: code);
        }
    }

    public async Task ShutdownAsync(CancellationToken cancellationToken)
    {
        _sessions.KillAll();
        if (!_files.HasBegun || _files.ExitCode is not null || !_files.IsShimAlive)
        {
            return;
        }

        var grace = _stopTimeout ?? _spec.StopGracePeriod?.ToTimeSpan() ?? DefaultGrace;
        if (HostBackends.Includes(task) && _files.ProcessId is { } processId)
        {
            await HostBackends.DrainAsync(
                () => HostBackends.HasRequests(processId, isOnHost: true),
                routing.DrainsRequests ? grace : TimeSpan.Zero,
                time,
                cancellationToken);
        }

        Signal(UnixSignals.Parse(_spec.StopSignal) ?? UnixSignals.Terminate);
        if (!await EndsWithinAsync(grace, cancellationToken))
        {
            Signal(UnixSignals.Kill);
            if (!await EndsWithinAsync(KillTimeout, cancellationToken))
            {
                throw new TaskException("the task's process is still running after SIGKILL", isTemporary: true);
            }
        }
    }

    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        await ShutdownAsync(cancellationToken);
        _limits.Remove();
        try
        {
            if (Directory.Exists(directory))
            {
                Directory.Delete(directory, recursive: true);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new TaskException($"cannot remove the task's files: {e.Message}", isTemporary: true, inner: e);
        }
    }

    public Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken) => Task.FromResult<ContainerStatus?>(
        _files.ProcessId is { } id ? new ContainerStatus { ContainerId = task.Id, Pid = id, ExitCode = _files.ExitCode ?? 0 } : null);

    public Task<PortStatus?> GetPortsAsync(CancellationToken cancellationToken) => Task.FromResult(
        HostPorts.Of(task).ToList() is { Count: > 0 } ports ? new PortStatus { Ports = { ports } } : null);

    public IAsyncEnumerable<LogMessage> ReadLogsAsync(LogSubscriptionOptions options, CancellationToken cancellationToken) =>
        new ProcessLogs(directory, _marks, limit, () => _files.ExitCode is not null || (_files.HasBegun && !_files.IsShimAlive), time)
            .ReadAsync(options, cancellationToken);

    public async Task<IExecChannel> OpenAsync(ExecRequest request, CancellationToken cancellationToken)
    {
        _secretVariables = await files.ReadVariablesAsync(cancellationToken);
        return await new ProcessChannels(_spec, CommandOf, _sessions, time).OpenAsync(request, cancellationToken);
    }

    public async Task<TaskInspection> InspectAsync(bool listsProcesses, CancellationToken cancellationToken)
    {
        if (_files.ProcessId is not { } processId || _files.ExitCode is not null || !_files.IsShimAlive)
        {
            return new TaskInspection();
        }

        var inspection = new TaskInspection { IsRunning = true };
        if (listsProcesses)
        {
            await ProcessTable.AddFamilyAsync(inspection, processId, cancellationToken);
        }

        return inspection;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static UnixUser? UserOf(ContainerSpec spec) => spec.User.Length > 0 ? UnixUsers.Parse(spec.User) : UnixUsers.Nobody;

    private ProcessStartInfo CommandOf(ContainerSpec spec, string[] script)
    {
        var user = UserOf(spec);
        string[] shim =
        [
            .. script, spec.Dir.Length > 0 ? spec.Dir : "/", _limits.Apply(),
            user is null ? "" : $"{Spell(user.User)}:{Spell(user.Group)}",
            spec.Groups.Count == 0 ? "--clear-groups" : $"--groups={string.Join(',', spec.Groups.Select(g => Spell(UnixUsers.ParseGroup(g))))}",
        ];
        var start = new ProcessStartInfo(shim[0], [.. shim[1..], .. spec.Command, .. spec.Args])
        {
            StartDetached = true,
        };
        if (user is not null)
        {
            start.Environment["HOME"] = user.Home;
        }

        AddDirectory(start, "SWARM_SECRETS_DIR", files.SecretsDirectory, files.Secrets);
        AddDirectory(start, "SWARM_CONFIGS_DIR", files.ConfigsDirectory, files.Configs);
        foreach (var variable in _secretVariables.Concat(spec.Env))
        {
            var equals = variable.IndexOf('=', StringComparison.Ordinal);
            start.Environment[equals < 0 ? variable : variable[..equals]] = equals < 0 ? "" : variable[(equals + 1)..];
        }

        return start;
    }

    private void Launch()
    {
        Directory.CreateDirectory(directory);
        foreach (var draft in ShimScript.Drafts)
        {
            File.WriteAllText(Path.Combine(directory, draft), new string(' ', 16));
        }

        var start = CommandOf(_spec, [.. InBackground, "/bin/sh", "-c", ShimScript.Text, "shim", directory]);
        if (User is { } user)
        {
            Give("stdout", user);
            Give("stderr", user);
        }

        try
        {
            Process.Run(start);
        }
        catch (System.ComponentModel.Win32Exception e)
        {
            throw new TaskException($"the process could not be started: {e.Message}", inner: e);
        }
    }

    // Programs that log to /dev/stdout open it anew.
    private void Give(string output, UnixUser user)
    {
        var path = Path.Combine(directory, output);
        File.AppendAllBytes(path, []);
        FileOwner.Set(path, user.User, user.Group);
    }

    private static void AddDirectory(
        ProcessStartInfo start, string variable, string directory, IReadOnlyList<TaskFile> content)
    {
        if (content.Count > 0)
        {
            start.Environment[variable] = directory;
        }
    }

    private static string Spell(uint number) => number.ToString(CultureInfo.InvariantCulture);

    private void Signal(int signal)
    {
        if (_files.ProcessId is { } id)
        {
            UnixSignals.SendToGroup(id, signal);
        }
    }

    private async Task<bool> EndsWithinAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (_files.ExitCode is null && _files.IsShimAlive)
        {
            if (time.GetElapsedTime(began) > limit)
            {
                return false;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10), time, cancellationToken);
        }

        return true;
    }
}
