using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Keeps the original's credentials and code out of a project's copy, where they are beside its data (BAK-136).
/// </summary>
internal static class OwnSettings
{
    private const int MaxDirectories = 100;

    // Where common applications have their database passwords and keys.
    private static readonly string[] SettingsFiles =
    [
        ".env", ".env.local", ".env.production", "wp-config.php", "config/config.php", "conf/app.ini",
        "sites/default/settings.php",
    ];

    private static readonly string[] CheckoutFiles =
        [".git", "composer.json", "package.json", "Gemfile", "pyproject.toml", "requirements.txt"];

    private static readonly EnumerationOptions NoLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    /// <exception cref="BackupException">A bound directory has the code that the copy is meant to try.</exception>
    public static void RequireNoCheckout(string title, string content)
    {
        if (Array.Find(CheckoutFiles, name => Path.Exists(Path.Join(content, name))) is { } found)
        {
            throw new BackupException(
                $"{title} has {found}, so its code would be replaced too; name the other volumes with --only, "
                + "or replace it anyway with \"swarmctl volume restore --backup-of\"");
        }
    }

    /// <summary>
    /// Gives the content to restore the present settings files in place of its own: those at the top, and those in its
    /// first subdirectories. No task may use either content.
    /// </summary>
    public static async Task KeepAsync(string present, string restored)
    {
        if (!Directory.Exists(restored))
        {
            return;
        }

        var directories = new DirectoryInfo(restored).EnumerateDirectories("*", NoLinks).Take(MaxDirectories);
        var files =
            from directory in directories.Select(directory => directory.Name).Prepend("")
            from name in SettingsFiles
            select Path.Join(directory, name);
        foreach (var file in files.ToList())
        {
            Replace(present, restored, file);
        }

        using var disk = VolumeFiles.OpenDirectory(restored);
        await VolumeFiles.SyncAsync(disk);
    }

    private static void Replace(string present, string restored, string file)
    {
        using var to = OpenParent(restored, file);
        var name = Entry.NameOf(Path.GetFileName(file));
        using var original = to?.Find(name);
        if (to is null || original is { Status.Kind: not FileKind.Regular })
        {
            return;
        }

        if (original is not null)
        {
            to.Remove(name);
        }

        using var from = Directory.Exists(present) ? OpenParent(present, file) : null;
        using var own = from?.Find(name);
        if (own is { Status.Kind: FileKind.Regular })
        {
            File.Copy(own.SharedPath, Path.Join(to.SharedPath, Path.GetFileName(file)));
            using var copy = to.Find(name)!;
            new MetadataCopier().Copy(own, copy);
        }
    }

    // Null if the directory is missing. It follows no symbolic link.
    private static Entry? OpenParent(string root, string file)
    {
        var directory = Entry.OpenRoot(root);
        foreach (var name in file.Split('/')[..^1])
        {
            using var parent = directory;
            var child = parent.Find(Entry.NameOf(name));
            if (child is not { Status.Kind: FileKind.Directory })
            {
                child?.Dispose();
                return null;
            }

            directory = child;
        }

        return directory;
    }
}
