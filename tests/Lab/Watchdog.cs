using System.Diagnostics;

namespace SwarmOrleans.Lab;

/// <summary>A process that cleans up when it is disposed, or when its owner ends, even by kill -9.</summary>
internal sealed class Watchdog : IAsyncDisposable
{
    // The read returns when the owner's end of the pipe closes.
    private const string Begin = """
        exec > /dev/null 2>&1
        directory=$1 name=${1##*/}
        read -r
        """;

    // Every running host holds the lock. A process in a paused container cannot die until it is thawed.
    // Containers outlive a host that shares this machine's processes, and so do the names of its network.
    private const string EndHosts = """
        for state in /sys/fs/cgroup/freezer/"$name".*/*/freezer.state; do echo THAWED > "$state"; done
        flock --wait 120 "$directory/lock" true
        cgroups=(/sys/fs/cgroup/"$name".* /sys/fs/cgroup/*/"$name".*)
        for _ in {1..100}; do
          left=$(find "${cgroups[@]}" -name cgroup.procs -exec cat {} + | sort -u)
          [ "$left" ] || break
          kill -KILL $left
          sleep 0.1
        done
        for network in /run/netns/"$name"-*; do
          if [[ ${network#/run/netns/"$name"-} =~ ^(switch|[0-9]+)$ ]]; then ip netns delete "${network##*/}"; fi
        done
        losetup --noheadings --output NAME,BACK-FILE | grep -F " $directory/" | cut -d" " -f1 |
          xargs -r losetup --detach
        find "${cgroups[@]}" -depth -type d -exec rmdir {} +
        """;

    // A node names its state directory in its arguments, and its tasks write their output there.
    private const string EndProcesses = """
        for _ in {1..100}; do
          nodes=$(grep -lzFf <(echo "$directory/") /proc/[0-9]*/cmdline)
          tasks=$(find /proc/[0-9]*/fd/1 -maxdepth 0 -lname "$directory/*")
          [ "$nodes$tasks" ] || break
          kill -KILL $(echo "$nodes"$'\n'"$tasks" | cut -d/ -f3)
          sleep 0.05
        done
        """;

    private const string Remove = """rm -rf --one-file-system "$directory" """;

    private readonly Process _process;

    private Watchdog(string directory, string end)
    {
        var script = string.Join('\n', Begin, end, Remove);
        var start = new ProcessStartInfo("setsid", ["bash", "-c", script, "lab-watchdog", directory])
        {
            RedirectStandardInput = true,
        };
        _process = Process.Start(start)!;
    }

    /// <summary>Removes the directory, cgroups and loop devices of a <see cref="TestLab"/>.</summary>
    public static Watchdog ForHosts(string directory) => new(directory, EndHosts);

    /// <summary>Kills the nodes and tasks that have their state in this directory, and removes it.</summary>
    public static Watchdog ForProcesses(string directory) => new(directory, EndProcesses);

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
