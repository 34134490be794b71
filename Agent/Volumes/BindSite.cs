using System.Text;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// The place of a bind mount's source. Its paths lead through descriptors, also for child processes, so a container
/// that renames a directory above it cannot redirect them. They are valid until it is disposed.
/// </summary>
internal sealed class BindSite(string path, Entry parent) : IDisposable
{
    private const string SidePrefix = ".swarmorleans-";
    private const uint SideMode = 0b111_000_000;

    private static readonly byte[] FillMark = Entry.NameOf("filling");

    private readonly byte[] _name = Entry.NameOf(Path.GetFileName(path));
    private readonly byte[] _sideName = Entry.NameOf(SidePrefix + Path.GetFileName(path));
    private Entry? _side;

    /// <summary>The source. It may be missing.</summary>
    public string Content => $"{parent.SharedPath}/{Path.GetFileName(path)}";

    /// <summary>A private directory beside the source. It exists only while it has something.</summary>
    public string SideDirectory => (_side ??= OpenSide()).SharedPath;

    /// <summary>The side directory as users see it.</summary>
    public string SidePath => SidePathOf(path);

    public static string SidePathOf(string source) =>
        Path.Join(Path.GetDirectoryName(source), SidePrefix + Path.GetFileName(source));

    public static BackupException Missing(string source) => new($"{source} does not exist");

    public static BackupException WrongKind(string source, FileKind kind) => new(kind switch
    {
        FileKind.SymbolicLink => $"{source} is a symbolic link, which backups do not follow; bind its target instead",
        FileKind.Regular => $"{source} is not a directory",
        _ => $"{source} is a socket, pipe or device; add \"{source}=off\" to the label {BackupNames.ModeLabel}",
    });

    /// <summary>The source, which is a regular file or a directory; null if it is missing.</summary>
    public Entry? Find()
    {
        var entry = parent.Find(_name);
        if (entry is { Status.Kind: not (FileKind.Regular or FileKind.Directory) })
        {
            entry.Dispose();
            throw WrongKind(path, entry.Status.Kind);
        }

        return entry;
    }

    /// <summary>Whether it has more than the empty directories that the engine creates for missing sources.</summary>
    public bool HasData(BindSource bind)
    {
        using var content = Find();
        using var side = parent.Find(_sideName);
        var isHalfFilled = side is { Status.Kind: FileKind.Directory } && side.Has(FillMark);
        return content is not null && !(isHalfFilled && bind.IsReadOnly) && HasFile(content, path, bind);
    }

    /// <summary>Fails unless a restore may set aside what is there.</summary>
    public void RequireReplaceable(BindSource bind)
    {
        if (HasData(bind) && (bind.IsReadOnly || !bind.IsBoundHere))
        {
            throw new BackupException(
                $"{path} already exists, and its services have not written to it on this node; move it away");
        }

        if (MountPoints.Within(path) is [var mounted, ..])
        {
            throw new BackupException(
                $"{path} cannot be replaced, because {mounted} is a mount point; unmount it, "
                + "restore the backup as a volume with --backup-of, or leave it out with --only");
        }
    }

    /// <summary>Moves a restored file or directory into place, unless the source has data. Replaces no file.</summary>
    /// <returns>Whether it has.</returns>
    public bool FillIn(string staged, BindSource bind)
    {
        if (HasData(bind))
        {
            return false;
        }

        using var from = Entry.OpenRoot(Path.GetDirectoryName(staged)!);
        var name = Entry.NameOf(Path.GetFileName(staged));
        using var restored = from.Find(name);
        if (restored?.Status.Kind is not (FileKind.Regular or FileKind.Directory))
        {
            throw new BackupException($"the backup of {path} holds neither a file nor a directory");
        }

        _side ??= OpenSide();
        _side.FindOrMakeDirectory(FillMark, SideMode).Dispose();
        Merge(from, name, parent, _name);
        DurableFile.FlushDirectory(parent.SharedPath);
        _side.TryRemoveDirectory(FillMark);
        DurableFile.FlushDirectory(SideDirectory);
        return true;
    }

    public void Dispose()
    {
        if (_side is not null)
        {
            _side.Dispose();
            parent.TryRemoveDirectory(_sideName);
        }

        parent.Dispose();
    }

    private static bool HasFile(Entry entry, string at, BindSource bind)
    {
        if (entry.Status.Kind != FileKind.Directory)
        {
            return true;
        }

        foreach (var name in entry.Names())
        {
            var below = $"{at}/{Encoding.UTF8.GetString(name.AsSpan(..^1))}";
            var isExcluded = bind.ExcludedPaths.Any(other => below == other || below == SidePathOf(other));
            using var child = isExcluded ? null : entry.Find(name);
            if (child is not null && HasFile(child, below, bind))
            {
                return true;
            }
        }

        return false;
    }

    // A directory that exists stays, because other sources may be bound below it.
    private static void Merge(Entry from, byte[] name, Entry to, byte[] newName)
    {
        using var restored = from.Find(name)!;
        using var present = to.Find(newName);
        if (present is null)
        {
            from.Move(name, to, newName);
        }
        else if (present.Status.Kind == FileKind.Directory && restored.Status.Kind != FileKind.Directory)
        {
            to.TryRemoveDirectory(newName);
            from.Move(name, to, newName);
        }
        else if (present.Status.Kind == FileKind.Directory)
        {
            foreach (var child in restored.Names().ToList())
            {
                Merge(restored, child, present, child);
            }

            new MetadataCopier().Copy(restored, present);
            DurableFile.FlushDirectory(present.SharedPath);
        }
    }

    private Entry OpenSide()
    {
        var side = parent.FindOrMakeDirectory(_sideName, SideMode);
        var isForeign = Environment.IsPrivilegedProcess && side.Status.User != 0;
        if (side.Status.Kind != FileKind.Directory || isForeign)
        {
            side.Dispose();
            throw new BackupException($"{SidePath} must be a directory that root owns");
        }

        return side;
    }
}
