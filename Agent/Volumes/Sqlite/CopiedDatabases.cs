using Docker.DotNet.Models;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Completes a backup's copy of a SQLite file that is bound alone (BAK-133).</summary>
internal static class CopiedDatabases
{
    /// <summary>Applies the journal of a paused container to the copy.</summary>
    /// <returns>Whether the container had a journal of its own.</returns>
    /// <exception cref="BackupException">The copy would lack commits.</exception>
    public static async Task<bool> CompleteAsync(
        ContainerJournals journals, MountPoint mount, string copy, CancellationToken cancellationToken)
    {
        // The copy of a directory has the journals that are in it.
        var isKept = journals.AreKept(mount);
        var hasJournal = SqliteFiles.JournalsOf(copy).Any(Path.Exists);
        if (isKept && hasJournal)
        {
            return false;
        }

        if (journals.AreInMemory(mount) && SqliteFiles.UsesWal(mount.Source) == true)
        {
            throw Incomplete(mount, "its WAL is in a tmpfs");
        }

        var hostWal = SqliteFiles.WalOf(VolumeFiles.RealPath(mount.Source) ?? mount.Source);
        var hostHasCommits = !isKept && SqliteFiles.IsJournal(hostWal);
        if (hostHasCommits && !hasJournal)
        {
            throw Incomplete(mount, $"a program on the host has written to a WAL of its own, {hostWal}");
        }

        try
        {
            return await journals.ReadAsync(mount, ApplyAsync, cancellationToken) is not null && !isKept;
        }
        catch (IOException e) when (!DiskErrors.IsFull(e))
        {
            throw Incomplete(mount, e.Message);
        }

        // The copy keeps the files that it has, because they have been counted.
        async Task<bool> ApplyAsync(string suffix, Stream content)
        {
            if (hasJournal)
            {
                throw Incomplete(mount, "it has a journal in its container, and another on the host");
            }

            if (!await SqliteFiles.WriteJournalAsync(copy + suffix, content, writtenAt: null, cancellationToken))
            {
                return false;
            }

            SqliteFiles.Recover(copy);
            return true;
        }
    }

    private static BackupException Incomplete(MountPoint mount, string cause) =>
        new($"the copy of the SQLite file {mount.Source} would lack commits: {cause}; bind its directory instead");
}
