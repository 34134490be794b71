using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Backs up, restores and undoes, and tells the ledger what the swarm has announced.</summary>
internal sealed partial class Backups(TestLab lab, Operator @operator, Site site, Ledger ledger, History history)
{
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

    public Task<bool> RestoreAsync() => @operator.RunAsync($"backup restore {Project.Name}");

    /// <summary>Restores first if there is nothing to undo.</summary>
    public Task<bool> UndoAsync() =>
        _lastRestore is null ? RestoreAsync() : @operator.RunAsync($"backup undo {_lastRestore}");

    /// <summary>Call it when the site is back after a step.</summary>
    /// <param name="stepBegin">Only the commands since then count.</param>
    public Task NoteSwapAsync(DateTimeOffset stepBegin) => history.ExpectAsync("no restore is running", async () =>
    {
        var list = (await @operator.QueryAsync<ListBackupsResponse>("backup ls")).Single();
        if (list.Restores.Any(row => row.Progress?.Step != RestoreProgress.Types.Step.Ended))
        {
            return false;
        }

        var now = TimeProvider.System.GetUtcNow();
        var stored = await site.ReadAsync("orders");
        var listed = list.SetAside.LastOrDefault(row => IsNewSuccess(row) && row.Volume == Project.Volume);
        var swap = PrintedSince(stepBegin);
        if (swap is null && listed is not null)
        {
            // The command has lost its connection, and the restore went on.
            var isUndo = listed.Progress.UndoesId.Length > 0;
            swap = new Swap(isUndo ? null : listed.Snapshot.Time.ToDateTimeOffset(), stepBegin, now);
        }

        if (swap is not null)
        {
            var owed = ledger.Owed().Count;
            ledger.Apply(swap, stored);
            _lastRestore = listed?.Progress.GroupId;
            var content = swap.BackupTime is null ? "the former content" : $"the backup of {swap.BackupTime:u}";
            history.Note($"{content} is in place: {ledger.Owed().Count} orders are owed instead of {owed}");
        }

        _knownRestores.UnionWith(list.SetAside.Select(row => row.Progress.GroupId));
        return true;
    });

    [GeneratedRegex($@"Volume {Project.Volume}: (swapped back|restored backup \S+ of (?<time>\S+)) on")]
    private static partial Regex Announcement();

    private bool IsNewSuccess(VolumeRestore row) =>
        row.Progress.Content == RestoreContent.Restored && !_knownRestores.Contains(row.Progress.GroupId);

    private Swap? PrintedSince(DateTimeOffset begin)
    {
        foreach (var (output, end) in @operator.Transcript.Where(command => command.End >= begin))
        {
            if (Announcement().Match(output) is { Success: true } match)
            {
                var time = match.Groups["time"];
                return new Swap(
                    time.Success ? DateTimeOffset.Parse(time.Value, CultureInfo.InvariantCulture) : null, begin, end);
            }
        }

        return null;
    }
}
