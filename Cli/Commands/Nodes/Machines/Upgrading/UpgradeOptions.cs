using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The flags of <c>cluster upgrade</c>.</summary>
internal sealed record UpgradeOptions(string PackagePath, List<string> Urls) : RestartOptions("upgrade", "Tasks")
{
    // The outages that a broken daemon can cause. The former version reports each of these kinds too, so such a problem
    // is really new. Any other kind may be an old fault that only the new version sees.
    private static readonly string[] Outages =
    [
        "quorum-lost", "split-brain", "manager-unreachable", "manager-cut-off", "manager-starting", "manager-locked",
        "manager-degraded", "node-down", "duplicate-identity", "engine-unresponsive", "no-engine", "no-overlay",
        "overlay-blocked", "task-dns", "task-peers", "traffic-encryption", "below-replicas", "crash-loop",
        "no-eligible-node", "proxy-down", "route-failing", "route-port", "disk-failed",
    ];

    /// <summary>For the backup; empty for the default.</summary>
    public string Passphrase { get; init; } = "";

    public override bool IsStoppedBy(Problem problem) =>
        Outages.Contains(problem.Kind) && RestartVerdict.IsSerious(problem);

    public static async Task<string> ReadPassphraseAsync(string? file, CancellationToken cancellationToken)
    {
        var text = await BackupCommands.ReadAsync(file, cancellationToken);
        if (file is not null && text.Length == 0)
        {
            throw new CommandException($"--passphrase-file: {file} is empty");
        }

        return text;
    }
}
