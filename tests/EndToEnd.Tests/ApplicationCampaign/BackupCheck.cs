using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Restores each backup that is listed as good into another volume, and reads its orders or uploads.</summary>
internal sealed class BackupCheck(TestLab lab, Operator @operator, Store[] stores, History history)
{
    private const string ReadUploads = "find /copy -name '*.txt' -exec cat {} +";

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
        foreach (var store in stores)
        {
            await CheckAsync(store);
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
        var database = stores.Single(IsDatabase);
        foreach (var range in await UntilStreamingAsync())
        {
            var start = range.Start.ToDateTimeOffset();
            var time = start + ((range.End.ToDateTimeOffset() - start) * 0.9);
            var text = time.ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);
            if (await FindFaultAsync(database, $"--before {text}", time) is { } fault)
            {
                history.Violation($"{text} is in a listed range, but {fault}");
            }
        }
    }

    private static bool IsDatabase(Store store) => store.Volume == Project.Volume;

    private async Task CheckAsync(Store store)
    {
        List<BackupSnapshot> good = [];
        await history.ExpectAsync($"a good backup of {store.Volume} is listed", async () =>
        {
            good = await @operator.QueryAsync<BackupSnapshot>($"backup ls {store.Volume}");
            good.RemoveAll(backup => backup.IsDamaged);
            return good.Count > 0;
        });
        foreach (var backup in good)
        {
            if (await FindFaultAsync(store, $"--from-backup {backup.Id}", backup.Time.ToDateTimeOffset()) is { } fault)
            {
                history.Violation($"backup {backup.Id[..8]} is listed as good, but {fault}");
            }
        }
    }

    private async Task<string?> FindFaultAsync(Store store, string choice, DateTimeOffset time)
    {
        var host = lab.Hosts[0];
        var copy = $"{store.Items}-copy";
        var flags = $"--backup-of {store.Volume} {choice} --node {host} --force --discard-former";
        var restore = $"volume restore {copy} {flags}";

        // A busy machine can be without a leader for a moment.
        if (!await @operator.RunAsync(restore) && !await @operator.RunAsync(restore))
        {
            return "it does not restore";
        }

        string[] reader = IsDatabase(store)
            ? ["-v", $"{copy}:/var/lib/postgresql/data", "postgres", "sh", "-c", ReadOrders]
            : ["-v", $"{copy}:/copy", "base", "sh", "-c", ReadUploads];
        var result = await host.Engine.TryDockerAsync(["run", "--rm", "--network", "none", .. reader]);
        if (!result.IsSuccess)
        {
            return $"it cannot be read: {result.StandardError}";
        }

        var missing = store.Ledger.OwedAt(time);
        history.Note($"{choice} owes {missing.Count} {store.Items}");
        var rows = result.StandardOutput.Lines();
        missing.ExceptWith(rows.Select(line => long.Parse(line, CultureInfo.InvariantCulture)));
        return missing.Count > 0 ? $"it lacks {missing.Count} {store.Items} from before its time" : null;
    }
}
