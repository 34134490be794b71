using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Saves the swarm's state on this computer. No backup replaces an earlier one.</summary>
internal static class UpgradeBackup
{
    public static string FolderOf(MachineRun run) => Path.GetFullPath(Path.Combine(run.Contexts.Root, "backups"));

    /// <param name="run">The command.</param>
    /// <param name="swarm">If it allows stale reads, the backup needs no leader.</param>
    /// <param name="passphrase">Empty for the unlock key, or else a generated one.</param>
    public static async Task SaveAsync(MachineRun run, SwarmAccess swarm, string passphrase)
    {
        var cluster = await swarm.ClusterAsync();
        var folder = Directory.CreateDirectory(FolderOf(run)).FullName;
        var key = passphrase.Length > 0 ? "your passphrase" : "the unlock key";
        if (passphrase.Length == 0 && cluster.Spec.EncryptionConfig?.AutoLockManagers != true)
        {
            key = Path.GetFullPath(Path.Combine(run.Contexts.Root, "backup-passphrase"));
            EnsurePassphrase(key);
            passphrase = await BackupCommands.ReadAsync(key, run.Stopping);
        }

        var path = Path.Combine(folder, $"{cluster.Id}-{run.Time.GetUtcNow():yyyyMMdd'T'HHmmss}Z.backup");
        var request = new BackupRequest { Passphrase = passphrase, AllowStale = swarm.AllowsStaleReads };
        await BackupCommands.SaveAsync(swarm.Manager, request, path, run.Stopping);
        await run.Output.WriteLineAsync($"Saved a state backup as {path}, encrypted with {key}");
    }

    private static void EnsurePassphrase(string path)
    {
        using var file = LocalFiles.CreatePrivate(path, FileMode.OpenOrCreate);
        if (file.Length == 0)
        {
            file.Write(Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(64) + "\n"));
            file.Flush(flushToDisk: true);
        }
    }
}
