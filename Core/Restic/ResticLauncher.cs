using System.ComponentModel;
using System.Diagnostics;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>One run of restic.</summary>
/// <param name="Arguments">The command, its flags and its arguments.</param>
/// <param name="StallLimit">For how long it may read next to nothing.</param>
internal sealed record ResticCommand(IReadOnlyList<string> Arguments, TimeSpan StallLimit)
{
    public string WorkingDirectory { get; init; } = "/";

    public string? NewPassword { get; init; }
}

/// <summary>Starts restic for one repository. No secret is on its command line, which every user can read.</summary>
internal sealed class ResticLauncher(TargetAccess access, string name, string password, TimeProvider time)
{
    public async Task<ResticProcess> StartAsync(ResticCommand command, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (TargetRules.ErrorOf(access) is { } error)
        {
            throw new ResticException(ResticError.Other, error);
        }

        if (FindProgram("restic") is not { } restic)
        {
            throw new ResticException(
                ResticError.NotInstalled, "restic is not installed on this machine; install restic 0.14 or later");
        }

        var files = new SecretFiles();
        try
        {
            var process = await StartOnOwnThreadAsync(StartInfoOf(restic, command, files));
            var errors = new ResticErrors(access, command.WorkingDirectory);
            return new ResticProcess(process, files, errors, command.StallLimit, time, cancellationToken);
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException)
        {
            files.Dispose();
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

    private static string? FindProgram(string program)
    {
        var path = Environment.GetEnvironmentVariable("PATH") ?? "/usr/local/bin:/usr/bin:/bin";
        return path.Split(':').Where(Path.IsPathRooted).Select(d => Path.Join(d, program)).FirstOrDefault(File.Exists);
    }

    private ProcessStartInfo StartInfoOf(string restic, ResticCommand command, SecretFiles files)
    {
        List<string> words = [restic, command.Arguments[0], "--no-cache"];
        if (FindProgram("setpriv") is { } setpriv)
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
        environment["RESTIC_REPOSITORY"] = $"{access.Url}/{name}";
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
