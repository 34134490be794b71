using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>Waits until restored databases have continuous backups again. It never fails (BAK-105).</summary>
internal sealed class ProtectionWait(List<VolumeRestore> rows, TimeProvider time)
{
    // A receiver connects, and a base backup begins, within this time.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private long _activeAt = time.GetTimestamp();
    private List<BackupInfo> _unprotected = [];

    /// <summary>What the user is shown meanwhile.</summary>
    public string Progress => _unprotected.Find(IsUploading) is { } uploading
        ? $"Waiting for the base backup of {uploading.Volume}; its services already run"
        : "";

    /// <summary>One for each database that was last seen without continuous backups.</summary>
    public IEnumerable<string> Warnings => _unprotected.Select(bases =>
        $"Warning: new commits in {bases.Volume} have no continuous backup until \"swarmctl backup ls\" shows it as "
        + $"streaming{(HasFailed(bases) ? $"; its base backup has failed: {bases.Status.Error}" : "")}");

    public async Task RunAsync(GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        var wait = new BackgroundWait(globals, result);
        try
        {
            await wait.RunAsync(HasEndedAsync, "", cancellationToken);
        }
        catch (Exception e) when (e is CommandException or RpcException)
        {
            // The restore has succeeded all the same.
        }

        foreach (var warning in Warnings)
        {
            await globals.Error.WriteLineAsync(warning);
        }

        async Task<bool> HasEndedAsync(CallInvoker manager)
        {
            var list = await new BackupControl.BackupControlClient(manager)
                .ListBackupsAsync(new ListBackupsRequest(), cancellationToken: cancellationToken);
            var hasEnded = HasEnded(list);
            wait.Show(Progress);
            return hasEnded;
        }
    }

    /// <summary>Whether all are protected, or no base backup is being uploaded or about to begin.</summary>
    public bool HasEnded(ListBackupsResponse list)
    {
        _unprotected = [.. list.Backups.Where(IsUnprotected)];
        if (_unprotected.Exists(IsUploading))
        {
            _activeAt = time.GetTimestamp();
            return false;
        }

        return _unprotected.TrueForAll(HasFailed) || time.GetElapsedTime(_activeAt) > Patience;
    }

    private static bool IsUploading(BackupInfo bases) => bases.Status.IsRunning;

    private bool IsUnprotected(BackupInfo backup) =>
        backup is { Mode: BackupMode.Base, Exclusion: "", StreamState: not ("streaming" or "stopped") }
        && rows.Exists(row => row.Volume == backup.Volume && row.TargetNodeName == backup.NodeName);

    private bool HasFailed(BackupInfo bases) =>
        bases.Status.Error.Length > 0 && bases.Status.AttemptedAt?.CompareTo(rows[0].Meta?.CreatedAt) > 0;
}
