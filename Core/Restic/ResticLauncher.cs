using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Restic;

/// <summary>Starts restic for one repository. No secret is on its command line, which every user can read.</summary>
internal sealed class ResticLauncher(TargetAccess access, string name, string password, TimeProvider time)
{
    private static readonly Backoff LockRetries =
        Backoff.Linear(TimeSpan.Zero, TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(10));

    public string Name => name;

    /// <summary>Where this machine keeps what outlasts a run.</summary>
    public string CacheRoot { get; init; } = CacheDirectory.Root;

    public string Location => $"{access.Url}/{name}";

    /// <summary>Another repository with the same target and password.</summary>
    public ResticLauncher For(string other) => new(access, other, password, time) { CacheRoot = CacheRoot };

    /// <summary>Runs a command without input, and returns its output.</summary>
    public Task<string> RunAsync(ResticCommand command, CancellationToken cancellationToken) =>
        RunAsync(command, process => process.FinishAsync(command.MayFilesVanish), cancellationToken);

    /// <summary>Runs a command, and repeats it while the repository is locked.</summary>
    public async Task<T> RunAsync<T>(
        ResticCommand command, Func<ResticProcess, Task<T>> finish, CancellationToken cancellationToken)
    {
        var waited = TimeSpan.Zero;
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                await using var process = await StartAsync(command, cancellationToken);
                return await finish(process);
            }
            catch (ResticException e) when (e.Error == ResticError.Locked && waited < command.LockWait)
            {
                var delay = LockRetries.At(attempt);
                waited += delay;
                await Task.Delay(delay, time, cancellationToken);
                await new ResticLocks(this, time).RemoveAsync([], cancellationToken);
            }
        }
    }

    public async Task<ResticProcess> StartAsync(ResticCommand command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (TargetRules.ErrorOf(access) is { } error)
        {
            throw new ResticException(ResticError.Other, error);
        }

        var restic = await ResticProgram.FindAsync(cancellationToken);
        var prefix = await ResticPriority.PrefixAsync(command, cancellationToken);
        var files = new SecretFiles();
        CacheDirectory? cache = null;
        try
        {
            List<string> words = [.. prefix, .. command.Wrapper, restic.Path, command.Arguments[0]];
            cache = command.Cache?.TryUse();
            if (cache is null && command.IsTransfer)
            {
                cache = CacheDirectory.Create(time);
                command.FillCache?.Invoke(cache.FullName);
            }

            words.Add(cache is null ? "--no-cache" : $"--cache-dir={cache.FullName}");
            var process = await StartOnOwnThreadAsync(StartInfoOf(words, command, files));
            ResticPriority.RaiseOomScore(process.Id);
            var errors = new ResticErrors(access, command);
            return new ResticProcess(process, files, cache, errors, command.StallLimit, time, cancellationToken)
            {
                Note = command.TakesLock ? RunNote.Write(CacheRoot, Location, process.Id) : null,
            };
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException)
        {
            files.Dispose();
            cache?.Dispose();
            throw new ResticException(ResticError.Other, $"cannot start restic: {e.Message}");
        }
    }

    // The kernel sends the parent-death signal when the thread that started the child ends, as pool threads do.
    private static Task<Process> StartOnOwnThreadAsync(ProcessStartInfo info)
    {
        var started = new TaskCompletionSource<Process>(TaskCreationOptions.RunContinuationsAsynchronously);
        new Thread(Run) { IsBackground = true, Name = "restic" }.Start();
        return started.Task;

        void Run()
        {
            try
            {
                var process = Process.Start(info)!;
                var exit = process.WaitForExitAsync(CancellationToken.None);
                started.SetResult(process);
                exit.GetAwaiter().GetResult();
            }
            catch (Exception e)
            {
                started.TrySetException(e);
            }
        }
    }

    private ProcessStartInfo StartInfoOf(List<string> words, ResticCommand command, SecretFiles files)
    {
        if (Programs.Find("setpriv") is { } setpriv)
        {
            words.InsertRange(0, [setpriv, "--pdeathsig", "INT"]);
        }

        if (access.CaCertificate.Length > 0)
        {
            words.AddRange(["--cacert", files.Add(access.CaCertificate)]);
        }

        if (TargetRules.SftpServerOf(access.Url) is { } server)
        {
            words.AddRange(["-o", "sftp.command=" + SshCommandOf(server.User, server.Host, server.Port, files)]);
        }

        words.AddRange(command.Arguments.Skip(1));
        if (command.NewPassword is not null)
        {
            words.AddRange(["--new-password-file", files.Add(command.NewPassword)]);
        }

        var info = new ProcessStartInfo(words[0], words.Skip(1))
        {
            WorkingDirectory = command.WorkingDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        SetEnvironment(info.Environment);
        if (command.Cache?.KeyId is { Length: > 0 } keyId)
        {
            info.Environment["RESTIC_KEY_HINT"] = keyId;
        }

        if (command.Source is not null)
        {
            info.Environment["RESTIC_FROM_REPOSITORY"] = $"{access.Url}/{command.Source}";
            info.Environment["RESTIC_FROM_PASSWORD"] = password;
        }

        return info;
    }

    private void SetEnvironment(IDictionary<string, string?> environment)
    {
        foreach (var key in environment.Keys.ToList())
        {
            if (key.StartsWith("RESTIC_", StringComparison.Ordinal) ||
                key.StartsWith("AWS_", StringComparison.Ordinal))
            {
                environment.Remove(key);
            }
        }

        foreach (var (key, value) in access.Environment)
        {
            environment[key] = value;
        }

        environment["TZ"] = "UTC";
        environment["RESTIC_REPOSITORY"] = Location;
        environment["RESTIC_PASSWORD"] = password;
    }

    // restic splits this at spaces and commas. TargetRules allows neither in the user and the host.
    private string SshCommandOf(string user, string host, string port, SecretFiles files)
    {
        var command = "ssh -o BatchMode=yes -o ConnectTimeout=20 -o ServerAliveInterval=15 -o ServerAliveCountMax=3";
        if (access.SshKey.Length > 0)
        {
            var key = files.Add(access.SshKey.ReplaceLineEndings("\n").TrimEnd() + "\n");
            command += $" -F none -o IdentitiesOnly=yes -o IdentityAgent=none -i {key}";
        }

        if (access.KnownHosts.Length > 0)
        {
            command += $" -o UserKnownHostsFile={files.Add(access.KnownHosts)} -o GlobalKnownHostsFile=/dev/null";
            command += " -o StrictHostKeyChecking=yes -o UpdateHostKeys=no -o CheckHostIP=no";
        }

        if (port.Length > 0)
        {
            command += $" -p {port}";
        }

        if (user.Length > 0)
        {
            command += $" -l {user}";
        }

        return $"{command} -s {host} sftp";
    }
}
