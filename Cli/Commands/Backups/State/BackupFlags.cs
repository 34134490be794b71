using System.CommandLine;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>The flags of <c>cluster update</c> for automatic backups.</summary>
internal sealed class BackupFlags
{
    private readonly Option<string?> _key = new("--backup-public-key") { Description = "turn on automatic backups, encrypted to the RSA public key in this PEM file; none to turn them off" };
    private readonly Option<string?> _interval = new("--backup-interval") { Description = "interval between automatic backups, at least 1m; initially 1h" };
    private readonly Option<int?> _retention = new("--backup-retention") { Description = "number of automatic backups that each manager keeps; initially 24" };

    public void AddTo(Command command)
    {
        command.Add(_key);
        command.Add(_interval);
        command.Add(_retention);
    }

    public async Task ApplyAsync(
        ParseResult result, ClusterSpec spec, TextWriter error, CancellationToken cancellationToken)
    {
        var (file, interval, retention) = (result.GetValue(_key), result.GetValue(_interval), result.GetValue(_retention));
        if (file is null && interval is null && retention is null)
        {
            return;
        }

        var policy = spec.BackupPolicy ??= new BackupPolicy();
        policy.Interval = interval is null ? policy.Interval : Durations.Parse(_interval.Name, interval);
        policy.Retention = retention < 1 ? throw new CommandException($"{_retention.Name}: {retention} must be at least 1") : (uint?)retention ?? policy.Retention;
        policy.PublicKey = file switch
        {
            null => policy.PublicKey,
            "none" => "",
            _ => await ReadKeyAsync(file, cancellationToken),
        };
        if (!policy.IsEnabled && file is null)
        {
            error.WriteLine($"Warning: automatic backups are off until you set {_key.Name}.");
        }
    }

    // Parsed here too, so that a private key given by mistake is never sent.
    private async Task<string> ReadKeyAsync(string file, CancellationToken cancellationToken)
    {
        try
        {
            return BackupKey.Parse(await File.ReadAllTextAsync(file, cancellationToken)).Pem;
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"{_key.Name}: {file}: {e.Message}");
        }
    }
}
