using System.Text;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// One pass that makes a directory or file equal to another, without sockets. Its memory grows only with the files
/// that have several links.
/// </summary>
internal sealed class Mirror
{
    // No path can be longer, so restic could not read the copy.
    private const int MaxPathBytes = 4096;

    private readonly Dictionary<(ulong FileSystem, ulong Inode), (byte[] Path, ulong Inode)> _firstLinks = [];
    private readonly HashSet<ulong> _takenCopies = [];
    private readonly List<byte[]> _skipped = [];
    private readonly MetadataCopier _metadata = new();
    private readonly ContentCopier _content;
    private readonly Entry _root;
    private readonly bool _isFinal;
    private readonly CancellationToken _cancellation;
    private SettledFiles? _settled;
    private long _files;

    private Mirror(Entry root, bool isFinal, Action<long> requireSpace, CancellationToken cancellation)
    {
        _root = root;
        _isFinal = isFinal;
        _content = new ContentCopier(requireSpace);
        _cancellation = cancellation;
    }

    /// <summary>Blocks until the pass has ended, and returns the number of regular files.</summary>
    /// <param name="source">The directory or regular file to read. Its last name must be no link.</param>
    /// <param name="target">The copy, which nothing else changes.</param>
    /// <param name="isFinal">The source stands still, so any error is fatal. Otherwise the entry is skipped.</param>
    /// <param name="requireSpace">Throws, but no <see cref="IOException"/>, unless so many bytes may be added.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <param name="skipped">Paths to leave out, relative to the source. One with a final slash stays empty.</param>
    /// <param name="settled">The files that need not be compared again. It gets those that this pass compares.</param>
    public static long Run(
        string source,
        string target,
        bool isFinal,
        Action<long> requireSpace,
        CancellationToken cancellationToken,
        IEnumerable<string>? skipped = null,
        SettledFiles? settled = null)
    {
        if (!Syscalls.AreKnown)
        {
            throw new BackupException("the backup mode pause needs an amd64 or arm64 machine");
        }

        using var sourceParent = Entry.OpenRoot(Path.GetDirectoryName(source)!);
        using var from = sourceParent.Find(Entry.NameOf(Path.GetFileName(source)));
        if (from is not { Status.Kind: FileKind.Directory or FileKind.Regular })
        {
            throw new BackupException("it is no longer a directory or a regular file");
        }

        using var parent = Entry.OpenRoot(Directory.CreateDirectory(Path.GetDirectoryName(target)!).FullName);
        var name = Entry.NameOf(Path.GetFileName(target));
        using var to = parent.Find(name) ?? parent.Create(name, from);
        var mirror = new Mirror(to, isFinal, requireSpace, cancellationToken) { _settled = settled };
        mirror._skipped.AddRange((skipped ?? []).Select(Entry.NameOf));
        to.MakeWritable();
        if (from.Status.Kind == FileKind.Directory)
        {
            mirror.CopyDirectory(from, to, []);
        }
        else
        {
            mirror.CopyOnlyFile(from, to);
        }

        mirror._metadata.Copy(from, to);
        return mirror._files;
    }

    private void CopyOnlyFile(Entry source, Entry copy)
    {
        try
        {
            _files = 1;
            _content.Copy(source, copy, _cancellation);
        }
        catch (IOException) when (!_isFinal)
        {
            // It is being written, and the final pass copies it.
        }
    }

    private void CopyDirectory(Entry source, Entry copy, byte[] prefix)
    {
        if (prefix.Length > 0 && _skipped.Exists(skipped => skipped.AsSpan(..^1).SequenceEqual(prefix)))
        {
            return;
        }

        foreach (var name in copy.Names())
        {
            _cancellation.ThrowIfCancellationRequested();
            if (!source.Has(name))
            {
                copy.Remove(name);
            }
        }

        var isSettled = _settled?.Has(prefix, source) == true;
        var isWhole = true;
        foreach (var name in source.Names())
        {
            _cancellation.ThrowIfCancellationRequested();
            byte[] path = [.. prefix, .. name];
            if (_skipped.Exists(skipped => skipped.AsSpan().SequenceEqual(path)))
            {
                continue;
            }

            if (isSettled && _settled!.IsUnchanged(source, copy, name))
            {
                _files++;
                continue;
            }

            try
            {
                CopyEntry(source, copy, name, path);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                isWhole = false;
                if (_isFinal)
                {
                    var text = Encoding.UTF8.GetString(path, 0, path.Length - 1).ReplaceLineEndings(" ");
                    throw new BackupException($"cannot copy {text}: {e.Message}");
                }
            }
        }

        if (isWhole)
        {
            _settled?.Add(prefix, source);
        }
    }

    private void CopyEntry(Entry sourceParent, Entry parent, byte[] name, byte[] path)
    {
        if (path.Length > MaxPathBytes)
        {
            throw new PathTooLongException("its path is too long");
        }

        using var source = sourceParent.Find(name) ?? throw new IOException("it has vanished");
        var status = source.Status;
        if (status.Kind == FileKind.Socket)
        {
            parent.Remove(name);
            return;
        }

        var isRegular = status.Kind == FileKind.Regular;
        _files += isRegular ? 1 : 0;
        var isLinked = isRegular && status.Links > 1;
        if (isLinked && _firstLinks.TryGetValue((status.FileSystem, status.Inode), out var first))
        {
            Link(first.Path, first.Inode, parent, name);
            return;
        }

        using var copy = FindOrCreate(source, parent, name);
        copy.MakeWritable();
        if (isRegular)
        {
            _content.Copy(source, copy, _cancellation);
        }
        else if (status.Kind == FileKind.Directory)
        {
            CopyDirectory(source, copy, [.. path.AsSpan(..^1), (byte)'/']);
        }

        _metadata.Copy(source, copy);
        if (isLinked)
        {
            _firstLinks[(status.FileSystem, status.Inode)] = (path, copy.Status.Inode);
        }
    }

    private void Link(byte[] firstPath, ulong inode, Entry parent, byte[] name)
    {
        using var present = parent.Find(name);
        if (present?.Status.Inode != inode)
        {
            parent.Remove(name);
            Syscalls.Check(Syscalls.Link(_root.Handle, firstPath, parent.Handle, name, 0), "link the copy");
        }
    }

    private Entry FindOrCreate(Entry source, Entry parent, byte[] name)
    {
        if (parent.Find(name) is { } present)
        {
            if (TryReuse(source, present))
            {
                return present;
            }

            present.Dispose();
            parent.Remove(name);
        }

        return parent.Create(name, source);
    }

    // Names that were links to one file in an earlier pass may be different files now. Only one of them keeps it.
    private bool TryReuse(Entry source, Entry copy) => copy.Status.Kind switch
    {
        var kind when kind != source.Status.Kind => false,
        FileKind.Regular => copy.Status.Links == 1 || _takenCopies.Add(copy.Status.Inode),
        FileKind.SymbolicLink => source.LinkTarget().AsSpan().SequenceEqual(copy.LinkTarget()),
        _ => source.Status.Device == copy.Status.Device,
    };
}
