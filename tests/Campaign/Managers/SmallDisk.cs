using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>A file system of its own for one machine, in a file: it can be filled up and made to stall. Needs root, loop devices and Debian's mount and e2fsprogs.</summary>
internal sealed partial class SmallDisk : IAsyncDisposable
{
    private const long Length = 1L << 30;
    private const long MinBallast = 4096;

    // Linux' EXT4_IOC_SHUTDOWN, and its flag to forget what was not synced.
    private const nuint Shutdown = 0x8004587D;
    private const uint WithoutFlush = 2;

    // FIFREEZE and FITHAW.
    private const nuint Freeze = 0xC0045877;
    private const nuint Thaw = 0xC0045878;

    private readonly string _image;

    private SmallDisk(string image, string path) => (_image, Path) = (image, path);

    /// <summary>Where it is mounted.</summary>
    public string Path { get; }

    private string BallastDirectory => System.IO.Path.Combine(Path, "ballast");

    public static async Task<SmallDisk> CreateAsync(string directory, string name)
    {
        var disk = new SmallDisk(System.IO.Path.Combine(directory, name + ".image"), System.IO.Path.Combine(directory, name));
        using (var file = File.OpenHandle(disk._image, FileMode.CreateNew, FileAccess.Write))
        {
            RandomAccess.SetLength(file, Length);
        }

        await Tool.RunAsync("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init=1,nodiscard", disk._image);
        Directory.CreateDirectory(disk.Path);
        await disk.MountAsync();
        return disk;
    }

    /// <summary>Takes all that is free.</summary>
    public void Fill()
    {
        Directory.CreateDirectory(BallastDirectory);
        var length = Length;
        for (var i = 0; length >= MinBallast;)
        {
            var file = System.IO.Path.Combine(BallastDirectory, i.ToString(CultureInfo.InvariantCulture));
            try
            {
                using var ballast = File.OpenHandle(file, FileMode.CreateNew, FileAccess.Write, preallocationSize: length);
                i++;
            }
            catch (IOException)
            {
                File.Delete(file);
                length /= 2;
            }
        }
    }

    /// <summary>Gives it back.</summary>
    public void Free()
    {
        if (Directory.Exists(BallastDirectory))
        {
            Directory.Delete(BallastDirectory, recursive: true);
        }
    }

    /// <summary>Whoever writes waits from now on. Returns when what was written before is on the disk.</summary>
    public void Stall() => Order(Freeze, 0);

    /// <summary>Undoes <see cref="Stall"/>.</summary>
    public void GoOn() => Order(Thaw, 0);

    /// <summary>The power is cut: what was not synced is gone, and nothing can be read or written until <see cref="PowerOnAsync"/>.</summary>
    public void CutPower() => Order(Shutdown, WithoutFlush);

    /// <summary>An error was found, as the kernel takes it: from now on nothing is written, until <see cref="PowerOnAsync"/>.</summary>
    public void TurnReadOnly()
    {
        var device = File.ReadLines("/proc/mounts").Select(l => l.Split(' ')).First(m => m[1] == Path)[0];
        File.WriteAllText($"/sys/fs/ext4/{System.IO.Path.GetFileName(device)}/trigger_fs_error", "1");
    }

    /// <summary>Undoes <see cref="CutPower"/> and <see cref="TurnReadOnly"/>. Nobody may use the disk any more.</summary>
    public async Task PowerOnAsync()
    {
        await Tool.RunAsync("umount", Path);

        // A mount namespace created meanwhile has a copy of the mount, which keeps the failed file system alive. Removing the mount point detaches it.
        Directory.Delete(Path);
        Directory.CreateDirectory(Path);
        await MountAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Tool.RunAsync("umount", Path);
        File.Delete(_image);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Control(SafeFileHandle file, nuint request, ref uint argument);

    // A program for it would have to be started, which takes a tenth of a second where all processors are busy.
    private void Order(nuint request, uint argument)
    {
        using var directory = new SafeFileHandle(Open(Path, 0), ownsHandle: true);
        if (directory.IsInvalid || Control(directory, request, ref argument) != 0)
        {
            throw new CampaignException($"{Path} refused order {request:x}: error {Marshal.GetLastPInvokeError()}");
        }
    }

    private Task MountAsync() => Tool.RunAsync("mount", "-o", "loop,errors=remount-ro", _image, Path);
}
