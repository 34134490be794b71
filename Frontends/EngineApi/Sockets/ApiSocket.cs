using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>A unix socket of the Docker API. Access to it is equivalent to root on every node.</summary>
public sealed class ApiSocket
{
    private const string Scheme = "unix://";
    private const int NoSuchDevice = 6;

    // 0660, like Docker's socket.
    private const UnixFileMode Mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private ApiSocket(string path) => Path = path;

    public string Path { get; }

    /// <summary>Parses <c>unix:///path</c> or a bare path.</summary>
    /// <exception cref="FormatException">It is neither.</exception>
    public static ApiSocket Parse(string text)
    {
        var path = text.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? text[Scheme.Length..] : text;
        return path.StartsWith('/')
            ? new ApiSocket(path)
            : throw new FormatException($"\"{text}\" is not the address of a unix socket, like unix:///var/run/swarm-docker.sock");
    }

    /// <summary>Makes room for the socket: one that a dead process left is removed, anything else is left as it is.</summary>
    /// <exception cref="IOException">A program answers there, or the file is no socket.</exception>
    public void Prepare()
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);
        if (!File.Exists(Path))
        {
            return;
        }

        using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            probe.Connect(new UnixDomainSocketEndPoint(Path));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused && IsSocket())
        {
            File.Delete(Path);
            return;
        }
        catch (SocketException)
        {
            throw new IOException($"cannot listen on {Path}: the file exists and is not a stale socket");
        }

        throw new IOException($"cannot listen on {Path}: another process is listening there");
    }

    /// <summary>Creates the socket, without listening yet.</summary>
    /// <exception cref="IOException">It is in use or cannot be created.</exception>
    public Socket Bind()
    {
        Prepare();
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            socket.Bind(new UnixDomainSocketEndPoint(Path));
            return socket;
        }
        catch (SocketException e)
        {
            socket.Dispose();
            throw new IOException($"cannot listen on {Path}: {e.Message}", e);
        }
    }

    /// <summary>Lets the owner and a group use the socket.</summary>
    /// <param name="group">Null for <c>docker</c>, if there is such a group.</param>
    /// <exception cref="IOException">There is no such group.</exception>
    public void Protect(string? group)
    {
        File.SetUnixFileMode(Path, Mode);
        if (SocketGroup.Find(group ?? "docker") is { } id)
        {
            try
            {
                SocketGroup.ChangeGroup(Path, id);
            }
            catch (IOException) when (group is null && !Environment.IsPrivilegedProcess)
            {
                // The daemon's user is not in the default group.
                RestrictToOwner();
            }
        }
        else if (group is not null)
        {
            throw new IOException($"group \"{group}\" does not exist");
        }
    }

    /// <summary>Sets mode 0600.</summary>
    public void RestrictToOwner() => File.SetUnixFileMode(Path, UnixFileMode.UserRead | UnixFileMode.UserWrite);

    /// <summary>Applies the group and mode of another socket.</summary>
    /// <exception cref="IOException">That socket does not exist, or the group cannot be changed.</exception>
    public void CopyPermissionsFrom(string other)
    {
        var group = FileStatus.Of(other)?.Group ?? throw new IOException($"cannot read the permissions of {other}");
        try
        {
            SocketGroup.ChangeGroup(Path, group);
            File.SetUnixFileMode(Path, File.GetUnixFileMode(other));
        }
        catch (IOException) when (!Environment.IsPrivilegedProcess)
        {
            // An unprivileged daemon can assign only its own groups.
            RestrictToOwner();
        }
    }

    /// <summary>Whether a path leads to this socket, also through a linked directory such as <c>/var/run</c>.</summary>
    public bool IsAt(string path) => System.IO.Path.GetFileName(path) == System.IO.Path.GetFileName(Path)
        && FileStatus.Of(path) is { } other && FileStatus.Of(Path) is { } own && (other.Device, other.Inode) == (own.Device, own.Inode);

    // The kernel opens anything else like a file.
    private bool IsSocket()
    {
        try
        {
            using var file = File.OpenHandle(Path);
            return false;
        }
        catch (IOException e)
        {
            return e.HResult == NoSuchDevice;
        }
    }
}
