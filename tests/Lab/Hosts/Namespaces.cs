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

    private readonly Process _process;

    private Namespaces(Process process, int initId)
    {
        _process = process;
        InitId = initId;
    }

    /// <summary>The id of the init process, as this machine sees it.</summary>
    public int InitId { get; }

    /// <param name="labDirectory">Has the lock that <see cref="Watchdog"/> waits for.</param>
    /// <param name="setup">A bash script that runs first.</param>
    /// <param name="arguments">The script's arguments.</param>
    public static async Task<Namespaces> CreateAsync(string labDirectory, string setup, params string[] arguments)
    {
        string[] command =
        [
            "flock", "--shared", Path.Combine(labDirectory, "lock"),
            "unshare", "--pid", "--fork", "--net", "--mount", "--uts", "--ipc", "--propagation", "slave",
            "bash", "-ec", Init, setup, .. arguments,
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

    /// <summary>Returns when all processes are gone.</summary>
    public async Task DestroyAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(2));
        _process.Dispose();
    }
}
