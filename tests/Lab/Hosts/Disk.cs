using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>A host's /var/lib. Its faults need <see cref="LabOptions.DiskMegabytes"/>.</summary>
public sealed partial class Disk
{
    private const string MountPoint = "/var/lib";
    private const string Ballast = "/var/lib/ballast";
    private const int NoSpace = 28;
    private const int CloseOnExec = 0x80000;

    // EXT4_IOC_SHUTDOWN, and its flag that discards the journal's unwritten transactions.
    private const nuint Shutdown = 0x8004587D;
    private const uint WithoutFlush = 2;

    // FIFREEZE and FITHAW.
    private const nuint Freeze = 0xC0045877;
    private const nuint Thaw = 0xC0045878;

    private readonly Host _host;
    private readonly long _length;
    private readonly string _path;

    internal Disk(Host host, int megabytes)
    {
        _host = host;
        _length = megabytes * 1024L * 1024;
        _path = Path.Combine(host.Directory, "disk");
    }

    private bool IsImage => _length > 0;

    /// <summary>Takes all free space.</summary>
    public void Fill()
    {
        _ = FindDevice();
        var directory = Directory.CreateDirectory(_host.PathOf(Ballast)).FullName;
        var path = Path.Combine(directory, Path.GetRandomFileName());
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);

        // ext4 keeps what a failed call has allocated. A deleted file's blocks could become free after this returns.
        var isFull = Allocate(file, 0, 0, _length) != 0 && Marshal.GetLastPInvokeError() == NoSpace;
        if (!isFull)
        {
            throw new LabException($"cannot fill the disk of {_host}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>Undoes <see cref="Fill"/>.</summary>
    public void Free()
    {
        if (Directory.Exists(_host.PathOf(Ballast)))
        {
            Directory.Delete(_host.PathOf(Ballast), recursive: true);
        }
    }

    /// <summary>Blocks every write until <see cref="Resume"/>. Returns once earlier writes are flushed.</summary>
    public void Stall() => Control(Freeze, 0);

    public void Resume() => Control(Thaw, 0);

    /// <summary>Drops unflushed data, and fails every read and write until the next boot.</summary>
    public void Fail() => Control(Shutdown, WithoutFlush);

    /// <summary>Reports an error to the kernel, which then refuses writes until the next boot.</summary>
    public void TurnReadOnly() => File.WriteAllText($"/sys/fs/ext4/{FindDevice()}/trigger_fs_error", "1");

    /// <summary>Replaces the disk of a host that is off with an empty one.</summary>
    public async Task EraseAsync()
    {
        if (_host.IsOn || !IsImage)
        {
            throw new LabException($"{_host} must be off, and have a disk of its own");
        }

        File.Delete(await PrepareAsync());
    }

    /// <summary>Returns the directory or image to mount.</summary>
    internal async Task<string> PrepareAsync()
    {
        if (!IsImage)
        {
            return Directory.CreateDirectory(_path).FullName;
        }

        if (File.Exists(_path))
        {
            // Otherwise mount would find the file system of the last boot, which is shut down.
            await Wait.UntilAsync(
                $"the disk of {_host} is detached",
                async () => await Tools.RunAsync("losetup", "--associated", _path) == "");
            return _path;
        }

        using (var file = File.OpenHandle(_path, FileMode.CreateNew, FileAccess.Write))
        {
            RandomAccess.SetLength(file, _length);
        }

        await Tools.RunAsync("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_journal_init=1,nodiscard", _path);
        return _path;
    }

    internal void DropUnflushedData()
    {
        if (IsImage)
        {
            Fail();
        }
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static partial int Ioctl(SafeFileHandle file, nuint request, ref uint argument);

    [LibraryImport("libc", EntryPoint = "fallocate", SetLastError = true)]
    private static partial int Allocate(SafeFileHandle file, int mode, long offset, long length);

    private void Control(nuint request, uint argument)
    {
        // The request must never reach this machine's own file system.
        _ = FindDevice();
        using var directory = new SafeFileHandle(Open(_host.PathOf(MountPoint), CloseOnExec), ownsHandle: true);
        if (directory.IsInvalid || Ioctl(directory, request, ref argument) != 0)
        {
            throw new LabException($"ioctl {request:x} on the disk of {_host}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    /// <summary>The name of the loop device that has the image and is mounted on the host.</summary>
    private string FindDevice()
    {
        foreach (var line in File.ReadLines($"/proc/{_host.Namespaces.InitId}/mounts"))
        {
            var fields = line.Split(' ');
            var device = Path.GetFileName(fields[0]);
            var backingFile = $"/sys/block/{device}/loop/backing_file";
            if (fields[1] == MountPoint && File.Exists(backingFile) && File.ReadAllText(backingFile).Trim() == _path)
            {
                return device;
            }
        }

        throw new LabException($"{_host} has no disk of its own: set {nameof(LabOptions.DiskMegabytes)}");
    }
}
