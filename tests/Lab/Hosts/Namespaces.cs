using System.Diagnostics;
using System.Globalization;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>
/// A set of PID, network, mount, UTS and IPC namespaces. Their init process reads a pipe from this process. When the
/// pipe closes, init exits, and the kernel kills every process and drops every mount and network device.
/// </summary>
internal sealed class Namespaces
{
    // Until /proc is mounted again, it shows the process id that is valid outside.
    private const string Init = """
        read -r pid _ < /proc/self/stat
        mount -t proc proc /proc
        ip link set lo up
        eval "$0"
        echo "$pid"
        while read -r; do :; done
        """;

    // Without a PID namespace, init itself has to kill the processes that are in its network.
    private const string BareInit = """
        ip link set lo up
        eval "$0"
        echo $$
        while read -r; do :; done
        for _ in 1 2 3; do
          for process in /proc/[0-9]*; do
            if [ "$process" != /proc/$$ ] && [ "$process/ns/net" -ef /proc/$$/ns/net ]; then
              kill -KILL "${process#/proc/}" 2> /dev/null || true
            fi
          done
        done
        """;

    private readonly Process _process;
    private string? _networkName;

    private Namespaces(Process process, int initId)
    {
        _process = process;
        InitId = initId;
    }

    /// <summary>The id of the init process, as this machine sees it.</summary>
    public int InitId { get; }

    /// <param name="lab">Has the lock that <see cref="Watchdog"/> waits for.</param>
    /// <param name="setup">A bash script that runs first.</param>
    /// <param name="arguments">The script's arguments.</param>
    public static async Task<Namespaces> CreateAsync(TestLab lab, string setup, params string[] arguments)
    {
        string[] processes = lab.Options.IsBare ? [] : ["--pid", "--fork"];
        string[] command =
        [
            "flock", "--shared", Path.Combine(lab.Directory, "lock"),
            "unshare", .. processes, "--net", "--mount", "--uts", "--ipc", "--propagation", "slave",
            "bash", "-ec", lab.Options.IsBare ? BareInit : Init, setup, .. arguments,
        ];
        var process = Process.Start(new ProcessStartInfo("setsid", command)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        if (await process.StandardOutput.ReadLineAsync() is { } line)
        {
            return new Namespaces(process, int.Parse(line, CultureInfo.InvariantCulture));
        }

        using (process)
        {
            throw new LabException($"cannot create namespaces: {await process.StandardError.ReadToEndAsync()}");
        }
    }

    /// <summary>Runs commands of <c>ip</c> in the network namespace. Process ids in them are this machine's.</summary>
    public Task IpAsync(params IEnumerable<string> commands) => CliWrap.Cli.Wrap("nsenter")
        .WithArguments([$"--net=/proc/{InitId}/ns/net", "ip", "-batch", "-"])
        .WithStandardInputPipe(CliWrap.PipeSource.FromString(string.Join('\n', commands) + "\n"))
        .RunAsync();

    /// <summary>Runs a script in the network namespace.</summary>
    public Task ShellAsync(string script) =>
        Tools.RunAsync("nsenter", $"--net=/proc/{InitId}/ns/net", "sh", "-ec", script);

    /// <summary>Gives the network namespace a name for <c>ip netns</c>, until it is destroyed.</summary>
    public async Task NameNetworkAsync(string name)
    {
        await Tools.RunAsync("ip", "netns", "attach", name, InitId.ToString(CultureInfo.InvariantCulture));
        _networkName = name;
    }

    /// <summary>Returns when all processes are gone.</summary>
    public async Task DestroyAsync()
    {
        if (_networkName is not null)
        {
            await Tools.RunAsync("ip", "netns", "delete", _networkName);
        }

        _process.StandardInput.Close();
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        _process.Dispose();
    }
}
