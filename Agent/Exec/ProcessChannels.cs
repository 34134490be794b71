using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Exec;

/// <summary>Opens sessions for a process task: on the host, with the task's user, environment and limits.</summary>
/// <param name="task">The task's spec.</param>
/// <param name="prepare">Builds the detached command for a spec, after the given arguments.</param>
/// <param name="records">The task's session processes.</param>
/// <param name="time">Clock.</param>
internal sealed class ProcessChannels(
    ContainerSpec task, Func<ContainerSpec, string[], ProcessStartInfo> prepare, ExecRecords records, TimeProvider time)
{
    // The arguments are those of ShimScript, with a terminal in place of the directory. A session leader that opens a terminal gets it as its controlling one.
    private const string Script = """
        tty=$1; work=$2; cgroup=$3; user=$4; groups=$5; shift 5
        [ -n "$tty" ] && exec <>"$tty" >&0 2>&0
        [ -n "$cgroup" ] && echo $$ > "$cgroup" 2>/dev/null
        cd "$work" || exit 126
        if [ -n "$user" ]; then
          command -p chown "$user" /proc/self/fd/0 /proc/self/fd/1 /proc/self/fd/2
          set -- "$(command -pv setpriv)" --reuid="${user%%:*}" --regid="${user#*:}" "$groups" -- "$@"
        fi
        exec /usr/bin/env --default-signal -- "$@"
        """;

    public async Task<IExecChannel> OpenAsync(ExecRequest request, CancellationToken cancellationToken) => request switch
    {
        { Exec: { } exec } => Start(exec),

        // A process has no entrypoint, so the user's command replaces the whole command line.
        { Run: { } run } => Start(new ExecSpec { Command = { run is { HasEntrypoint: false, Command.Count: > 0 } ? [] : task.Command.Where(c => c.Length > 0), task.Args }, Stdin = run.Stdin, Terminal = run.Terminal }),
        { Copy: { } copy } => Copy(copy),
        _ => await SocketChannel.ConnectAsync(family => new Socket(family, SocketType.Stream, ProtocolType.Tcp), [], request.PortForward, cancellationToken),
    };

    private ProcessChannel Copy(CopySpec copy)
    {
        var (parent, isDirectory) = (Path.GetDirectoryName(copy.Path) ?? "/", Directory.Exists(copy.Path));
        string[] arguments = copy.Upload ? ["-x", "--no-same-owner", "-C", isDirectory ? copy.Path : parent] : ["-c", "-C", parent, "--", copy.Path == "/" ? "." : Path.GetFileName(copy.Path)];
        return Start(new ExecSpec { Command = { "/bin/tar", "--no-unquote", "-f", "-", arguments }, Stdin = copy.Upload }, isDirectory);
    }

    private ProcessChannel Start(ExecSpec exec, bool isDirectory = false)
    {
        var spec = new ContainerSpec
        {
            Command = { exec.Command },
            Env = { exec.Terminal is null ? [] : ["TERM=xterm"], task.Env, exec.Env },
            User = exec.User.Length > 0 ? exec.User : task.User,
            Groups = { task.Groups },
            Dir = exec.Dir.Length > 0 ? exec.Dir : task.Dir,
        };
        var terminal = exec.Terminal is null ? null : new PseudoTerminal(exec.Terminal);
        try
        {
            var start = prepare(spec, ["/bin/sh", "-c", Script, "exec", terminal?.Path ?? ""]);
            start.RedirectStandardInput = true;
            start.RedirectStandardOutput = true;
            start.RedirectStandardError = true;
            var process = Process.Start(start)!;
            records.Add(process.Id);
            var channel = new ProcessChannel(process, terminal, records, time) { IsDirectory = isDirectory };
            if (!exec.Stdin)
            {
                channel.CloseInput();
            }

            return channel;
        }
        catch (Exception e) when (e is Win32Exception or TaskException or IOException)
        {
            terminal?.Dispose();
            throw new TaskException($"cannot start the command: {e.Message}", inner: e);
        }
    }
}
