using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Backs up, restores and undoes, and tells the ledgers what the swarm has announced.</summary>
internal sealed partial class Backups(TestLab lab, Operator @operator, Store[] stores, History history)
{
    private static readonly TimeSpan LongestBackup = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _knownRestores = [];
    private string? _lastRestore;

    public string Target => Path.Combine(lab.Directory, "target");

    public async Task EnableAsync(bool isContinuous)
    {
        var password = Path.Combine(lab.Directory, "password");
        await File.WriteAllTextAsync(password, "the campaign's password");
        Directory.CreateDirectory(Target);
        string[] flags = isContinuous ? ["--continuous"] : [];
        await lab.Swarm.CtlAsync(["backup", "enable", Target, "--password-file", password, .. flags]);
    }

    /// <summary>restic's locks outlive a power cut by 30 minutes, which no campaign waits.</summary>
    public void RemoveAbandonedLocks()
    {
        var oldest = TimeProvider.System.GetUtcNow().UtcDateTime - LongestBackup;
        var folders = Directory.Exists(Target)
            ? new DirectoryInfo(Target).GetDirectories("locks", SearchOption.AllDirectories)
            : [];
        foreach (var file in folders.SelectMany(folder => folder.GetFiles()))
        {
            if (file.Exists && file.LastWriteTimeUtc < oldest)
            {
                history.Note($"the power cut has left a lock in repository {file.Directory!.Parent!.Name}");
                file.Delete();
            }
        }
    }

    public Task<bool> RestoreAsync() => @operator.RunAsync($"backup restore {Project.Name}");

    /// <summary>Restores first if there is nothing to undo.</summary>
    public Task<bool> UndoAsync() =>
        _lastRestore is null ? RestoreAsync() : @operator.RunAsync($"backup undo {_lastRestore}");

    /// <summary>Call it when the site is back after a step.</summary>
    /// <param name="stepBegin">Only the commands since then count.</param>
    /// <returns>How many volumes have got another content.</returns>
    public async Task<int> NoteSwapsAsync(DateTimeOffset stepBegin)
    {
        var count = 0;
        await history.ExpectAsync("no restore is running", async () =>
        {
            var list = (await @operator.QueryAsync<ListBackupsResponse>("backup ls")).Single();
            if (list.Restores.Any(row => row.Progress?.Step != RestoreProgress.Types.Step.Ended))
            {
                return false;
            }

            // A read that fails repeats all this, so no ledger changes before the last one.
            var now = TimeProvider.System.GetUtcNow();
            var contents = await Task.WhenAll(stores.Select(store => store.ReadAsync()));
            foreach (var (store, stored) in stores.Zip(contents))
            {
                var listed = list.SetAside.LastOrDefault(row => IsNewSuccess(row) && row.Volume == store.Volume);
                if ((PrintedSince(stepBegin, store.Volume) ?? UnprintedSwap(listed, stepBegin, now)) is { } swap)
                {
                    Apply(swap, store, stored);
                    _lastRestore = listed?.Progress.GroupId;
                    count++;
                }
            }

            _knownRestores.UnionWith(list.SetAside.Select(row => row.Progress.GroupId));
            return true;
        });
        return count;
    }

    [GeneratedRegex(@"Volume (?<volume>\S+): (swapped back|restored backup \S+ of (?<time>\S+)) on")]
    private static partial Regex Announcement();

    // The command has lost its connection, and the restore went on.
    private static Swap? UnprintedSwap(VolumeRestore? listed, DateTimeOffset begin, DateTimeOffset end)
    {
        if (listed is null)
        {
            return null;
        }

        var isUndo = listed.Progress.UndoesId.Length > 0;
        return new Swap(isUndo ? null : listed.Snapshot.Time.ToDateTimeOffset(), begin, end);
    }

    private void Apply(Swap swap, Store store, HashSet<long> stored)
    {
        var owed = store.Ledger.Owed().Count;
        store.Ledger.Apply(swap, stored);
        var content = swap.BackupTime is null ? "the former content" : $"the backup of {swap.BackupTime:u}";
        history.Note($"{content} is in place: {store.Ledger.Owed().Count} {store.Items} are owed instead of {owed}");
    }

    private bool IsNewSuccess(VolumeRestore row) =>
        row.Progress.Content == RestoreContent.Restored && !_knownRestores.Contains(row.Progress.GroupId);

    private Swap? PrintedSince(DateTimeOffset begin, string volume)
    {
        foreach (var (output, end) in @operator.Transcript.Where(command => command.End >= begin))
        {
            var match = Announcement().Matches(output).FirstOrDefault(each => each.Groups["volume"].Value == volume);
            if (match is not null)
            {
                var time = match.Groups["time"];
                return new Swap(
                    time.Success ? DateTimeOffset.Parse(time.Value, CultureInfo.InvariantCulture) : null, begin, end);
            }
        }

        return null;
    }
}
