using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Restores each backup that is listed as good into another volume, and starts PostgreSQL on it.</summary>
internal sealed class BackupCheck(TestLab lab, Operator @operator, Ledger ledger, History history)
{
    private const string Copy = "copy";

    // The copy has the pid file of the server that it was taken from.
    private const string ReadOrders = """
        rm -f "$PGDATA/postmaster.pid"
        start-postgres >&2 &
        timeout 100 sh -c 'until pg_isready -q; do sleep 0.3; done'
        psql -qAtc 'table orders'
        """;

    public async Task RunAsync()
    {
        // The site can be back before the node of the last fault, and a node that is down takes no restore.
        await lab.Swarm.UntilReadyAsync(lab.Hosts);
        List<BackupSnapshot> good = [];
        await history.ExpectAsync("a good backup is listed", async () =>
        {
            good = await @operator.QueryAsync<BackupSnapshot>($"backup ls {Project.Volume}");
            good.RemoveAll(backup => backup.IsDamaged);
            return good.Count > 0;
        });
        foreach (var backup in good)
        {
            if (await FindFaultAsync($"--from-backup {backup.Id}", backup.Time.ToDateTimeOffset()) is { } fault)
            {
                history.Violation($"backup {backup.Id[..8]} is listed as good, but {fault}");
            }
        }
    }

    /// <returns>The ranges of the continuous backups, once the last one is open.</returns>
    public async Task<IReadOnlyList<WalRange>> UntilStreamingAsync()
    {
        IReadOnlyList<WalRange> ranges = [];
        await history.ExpectAsync("the database is streamed", async () =>
        {
            var list = (await @operator.QueryAsync<ListBackupsResponse>("backup ls")).Single();
            var point = list.Backups.FirstOrDefault(row => row.RecoveryPoint?.IsStreaming == true)?.RecoveryPoint;
            ranges = point?.Ranges ?? [];
            return ranges is [.., { IsOpen: true }];
        });
        return ranges;
    }

    /// <summary>Restores a time shortly before the end of each listed range.</summary>
    public async Task RestorePointsAsync()
    {
        await lab.Swarm.UntilReadyAsync(lab.Hosts);
        foreach (var range in await UntilStreamingAsync())
        {
            var start = range.Start.ToDateTimeOffset();
            var time = start + ((range.End.ToDateTimeOffset() - start) * 0.9);
            var text = time.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
            if (await FindFaultAsync($"--before {text}", time) is { } fault)
            {
                history.Violation($"{text} is in a listed range, but {fault}");
            }
        }
    }

    private async Task<string?> FindFaultAsync(string choice, DateTimeOffset time)
    {
        var host = lab.Hosts[0];
        var flags = $"--backup-of {Project.Volume} {choice} --node {host} --force --discard-former";
        var restore = $"volume restore {Copy} {flags}";

        // A busy machine can be without a leader for a moment.
        if (!await @operator.RunAsync(restore) && !await @operator.RunAsync(restore))
        {
            return "it does not restore";
        }

        var result = await host.Engine.TryDockerAsync(
            "run", "--rm", "--network", "none", "-v", $"{Copy}:/var/lib/postgresql/data", "postgres",
            "sh", "-c", ReadOrders);
        if (!result.IsSuccess)
        {
            return $"PostgreSQL cannot read it: {result.StandardError}";
        }

        var missing = ledger.OwedAt(time);
        history.Note($"{choice} owes {missing.Count} orders");
        var rows = result.StandardOutput.Lines();
        missing.ExceptWith(rows.Select(line => long.Parse(line, CultureInfo.InvariantCulture)));
        return missing.Count > 0 ? $"it lacks {missing.Count} orders from before its time" : null;
    }
}
