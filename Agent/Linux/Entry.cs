using System.Text;
using Microsoft.Win32.SafeHandles;
using static SwarmOrleans.Agent.Linux.Syscalls;

namespace SwarmOrleans.Agent.Linux;

/// <summary>
/// A file of any kind, held by an O_PATH descriptor. A container that replaces it meanwhile cannot make the agent
/// follow a symbolic link or open a device. Names are bytes that end with a zero.
/// </summary>
internal sealed class Entry : IDisposable
{
    private const int ReadWrite = 2;
    private const int NonBlocking = 0x800;
    private const int SetStatusFlags = 4;
    private const int CloseOnExec = 0x80000;
    private const int PathOnly = 0x200000;
    private const int AtNoFollow = 0x100;
    private const int AtRemoveDirectory = 0x200;
    private const int AtEmptyPath = 0x1000;
    private const uint NoReplace = 1;
    private const int RecordLengthOffset = 16;
    private const int NameOffset = 19;
    private const int MaxLinkBytes = 4096;

    private Entry(int descriptor)
    {
        Handle = new SafeFileHandle(descriptor, ownsHandle: true);
        Path = Encoding.ASCII.GetBytes(FormattableString.Invariant($"/proc/self/fd/{descriptor}\0"));
        Refresh();
    }

    public SafeFileHandle Handle { get; }

    /// <summary>Leads to the file itself, also if that is a symbolic link.</summary>
    public byte[] Path { get; }

    /// <summary>As <see cref="Path"/>, for child processes too.</summary>
    public string SharedPath =>
        FormattableString.Invariant($"/proc/{Environment.ProcessId}/fd/{Handle.DangerousGetHandle()}");

    public FileStatus Status { get; private set; }

    public static byte[] NameOf(string name) => Encoding.UTF8.GetBytes(name + "\0");

    public static Entry OpenRoot(string path) =>
        new((int)Check(Open(Encoding.UTF8.GetBytes(path + "/\0"), PathOnly | CloseOnExec), $"open {path}"));

    public void Refresh()
    {
        Check(Statx(Handle, "\0"u8, AtEmptyPath | AtNoFollow, out var status), "read the status");
        Status = status;
    }

    /// <summary>An entry of this directory; null if there is none.</summary>
    public Entry? Find(byte[] name)
    {
        var descriptor = OpenAt(Handle, name, PathOnly | OpenNoFollow | CloseOnExec);
        return descriptor < 0 && LastError == NoEntry ? null : new Entry((int)Check(descriptor, "open"));
    }

    /// <summary>The status of a path below this directory; null if it cannot be read.</summary>
    public FileStatus? StatusOf(string path) => StatusOf(NameOf(path));

    public FileStatus? StatusOf(byte[] name) => Statx(Handle, name, AtNoFollow, out var status) == 0 ? status : null;

    public bool Has(byte[] name) => Statx(Handle, name, AtNoFollow, out _) == 0 || LastError != NoEntry;

    /// <summary>Opens a regular file or a directory.</summary>
    public SafeFileHandle OpenContent(bool writes = false)
    {
        // Without O_NONBLOCK, open would wait for another process's lease.
        var descriptor = Check(Open(Path, (writes ? ReadWrite : 0) | NonBlocking | CloseOnExec), "open");
        var file = new SafeFileHandle((nint)descriptor, ownsHandle: true);
        try
        {
            // RandomAccess ignores the offsets of reads and writes while a file has that flag.
            Check(ControlDescriptor(file, SetStatusFlags, 0), "clear O_NONBLOCK");
            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public IEnumerable<byte[]> Names()
    {
        using var directory = OpenContent();
        var buffer = new byte[4096];
        while (Check(GetEntries(directory, buffer), "list") is var length and > 0)
        {
            for (var at = 0; at < length; at += BitConverter.ToUInt16(buffer, at + RecordLengthOffset))
            {
                var name = buffer[(at + NameOffset)..(Array.IndexOf(buffer, (byte)0, at + NameOffset) + 1)];
                if (name is not ([(byte)'.', 0] or [(byte)'.', (byte)'.', 0]))
                {
                    yield return name;
                }
            }
        }
    }

    public byte[] LinkTarget()
    {
        Span<byte> buffer = stackalloc byte[MaxLinkBytes];
        var length = (int)Check(ReadLink(Handle, "\0"u8, buffer, buffer.Length), "read the link");
        return [.. buffer[..length], 0];
    }

    /// <summary>Creates an empty entry of the same kind as <paramref name="model"/> in this directory.</summary>
    public Entry Create(byte[] name, Entry model)
    {
        var status = model.Status;
        var result = status.Kind switch
        {
            FileKind.Directory => MakeDirectory(Handle, name, 0b111_000_000),
            FileKind.SymbolicLink => Symlink(model.LinkTarget(), Handle, name),
            _ => MakeNode(Handle, name, (uint)status.Kind | 0b110_000_000, status.Device),
        };
        Check(result, "create the copy");
        return Find(name) ?? throw new IOException("the copy has vanished");
    }

    /// <summary>An entry of this directory, of any kind. If there is none, a directory is created durably.</summary>
    public Entry FindOrMakeDirectory(byte[] name, uint mode)
    {
        if (Find(name) is { } present)
        {
            return present;
        }

        var result = MakeDirectory(Handle, name, mode);
        if (LastError != Exists)
        {
            Check(result, $"create the directory {Encoding.UTF8.GetString(name.AsSpan(..^1))}");
        }

        Contracts.DurableFile.FlushDirectory(SharedPath);
        return Find(name) ?? throw new IOException("a new directory has vanished");
    }

    /// <summary>Moves an entry of this directory to a name that is free.</summary>
    public void Move(byte[] name, Entry directory, byte[] newName) =>
        Check(Rename(Handle, name, directory.Handle, newName, NoReplace), "move the copy into place");

    /// <summary>Removes an entry of this directory if that is an empty directory.</summary>
    public void TryRemoveDirectory(byte[] name) => _ = Unlink(Handle, name, AtRemoveDirectory);

    /// <summary>Removes an entry of this directory, with all that is below it.</summary>
    public void Remove(byte[] name)
    {
        using var entry = Find(name);
        if (entry is null)
        {
            return;
        }

        var isDirectory = entry.Status.Kind == FileKind.Directory;
        if (isDirectory)
        {
            entry.MakeWritable();
            foreach (var child in entry.Names())
            {
                entry.Remove(child);
            }
        }

        Check(Unlink(Handle, name, isDirectory ? AtRemoveDirectory : 0), "remove the copy");
    }

    /// <summary>Without root, the mode of a copy can forbid changing it.</summary>
    public void MakeWritable()
    {
        if (!Environment.IsPrivilegedProcess && Status.Kind != FileKind.SymbolicLink)
        {
            Check(Chmod(Path, Status.Permissions | 0b111_000_000), "set the mode");
        }
    }

    public void SetOwner(uint user, uint group) =>
        Check(Chown(Handle, "\0"u8, user, group, AtEmptyPath | AtNoFollow), "set the owner");

    public void Dispose() => Handle.Dispose();
}
