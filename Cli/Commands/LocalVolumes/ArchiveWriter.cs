using System.IO.Compression;
using Microsoft.Win32.SafeHandles;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.LocalVolumes;

/// <summary>A backup's destination. Unless it is completed, an existing file keeps its content, and a pipe gets no gzip trailer.</summary>
internal sealed class ArchiveWriter : IDisposable
{
    private readonly string _path;
    private readonly string? _partial;
    private readonly FileStream _file;

    /// <param name="path">A file, a pipe, or - for standard output.</param>
    /// <param name="compresses">Whether to write gzip.</param>
    public ArchiveWriter(string path, bool compresses)
    {
        _path = Path.GetFullPath(path);
        _file = OpenInPlace(path) ?? new FileStream(
            _partial = $"{_path}.{Environment.ProcessId}.partial",
            new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, BufferSize = 0, UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite });

        // The volume's users are stopped for as long as this takes.
        Content = compresses ? new GZipStream(_file, new ZLibCompressionOptions { CompressionLevel = 2 }, leaveOpen: true) : _file;
    }

    public Stream Content { get; }

    public void Complete()
    {
        (Content as GZipStream)?.Dispose();
        _file.Flush(flushToDisk: true);
        if (_partial is not null)
        {
            DurableFile.Move(_partial, _path);
        }
    }

    public void Dispose()
    {
        _file.Dispose();
        if (_partial is not null)
        {
            File.Delete(_partial);
        }
    }

    // Pipes and devices must not be replaced by a rename. Console's own stream would hide a broken pipe.
    private static FileStream? OpenInPlace(string path)
    {
        if (path == "-")
        {
            return new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        }

        var existing = Path.Exists(path) ? new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0) : null;
        if (existing is { CanSeek: true, Length: > 0 } && Path.GetDirectoryName(Path.GetFullPath(path)) is not ("/dev" or "/dev/fd"))
        {
            existing.Dispose();
            return null;
        }

        return existing;
    }
}
