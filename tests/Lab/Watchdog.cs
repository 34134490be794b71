using System.Diagnostics;

namespace SwarmOrleans.Lab;

/// <summary>A process that removes a lab's directory and cgroups when its owner ends, even by kill -9.</summary>
internal sealed class Watchdog : IAsyncDisposable
{
    // The read returns when the owner's end of the pipe closes. Every running host holds the lock.
    // A process in a paused container cannot die until it is thawed.
    private const string Script = """
        exec > /dev/null 2>&1
        directory=$1 name=${1##*/}
        read -r
        for state in /sys/fs/cgroup/freezer/"$name".*/*/freezer.state; do echo THAWED > "$state"; done
        flock --wait 120 "$directory/lock" true
        losetup --noheadings --output NAME,BACK-FILE | grep -F " $directory/" | cut -d" " -f1 |
          xargs -r losetup --detach
        find /sys/fs/cgroup/"$name".* /sys/fs/cgroup/*/"$name".* -depth -type d -exec rmdir {} +
        rm -rf --one-file-system "$directory"
        """;

    private readonly Process _process;

    public Watchdog(string directory)
    {
        var start = new ProcessStartInfo("setsid", ["bash", "-c", Script, "lab-watchdog", directory])
        {
            RedirectStandardInput = true,
        };
        _process = Process.Start(start)!;
    }

    public async ValueTask DisposeAsync()
    {
        _process.StandardInput.Close();
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
