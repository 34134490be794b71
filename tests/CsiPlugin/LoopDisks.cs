using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.CsiPlugin;

/// <summary>The operations that need root. Mounts and unmounts are idempotent.</summary>
internal interface IDisks
{
    Task FormatAsync(string image);

    /// <returns>The device's path.</returns>
    Task<string> AttachAsync(string image);

    Task DetachAsync(string device);

    Task MountAsync(string source, string target, string options);

    Task UnmountAsync(string target);
}

/// <summary>Loop devices with ext4.</summary>
internal sealed class LoopDisks : IDisks
{
    public Task FormatAsync(string image) => RunAsync("mkfs.ext4", "-q", image);

    public Task<string> AttachAsync(string image) => RunAsync("losetup", "--find", "--show", image);

    public Task DetachAsync(string device) => RunAsync("losetup", "--detach", device);

    public Task MountAsync(string source, string target, string options) => IsMounted(target) ? Task.CompletedTask : RunAsync("mount", "-o", options, source, target);

    public Task UnmountAsync(string target) => IsMounted(target) ? RunAsync("umount", target) : Task.CompletedTask;

    private static bool IsMounted(string target) => File.ReadLines("/proc/self/mounts").Any(line => line.Split(' ')[1] == target);

    private static async Task<string> RunAsync(string program, params string[] arguments) =>
        (await Cli.Wrap(program).WithArguments(arguments).ExecuteBufferedAsync()).StandardOutput.Trim();
}
