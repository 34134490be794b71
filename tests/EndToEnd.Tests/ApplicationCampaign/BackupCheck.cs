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
            if (await FindFaultAsync(backup) is { } fault)
            {
                history.Violation($"backup {backup.Id[..8]} is listed as good, but {fault}");
            }
        }
    }

    private async Task<string?> FindFaultAsync(BackupSnapshot backup)
    {
        var host = lab.Hosts[0];
        var flags = $"--backup-of {Project.Volume} --from-backup {backup.Id} --node {host} --force --discard-former";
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

        var missing = ledger.OwedAt(backup.Time.ToDateTimeOffset());
        history.Note($"backup {backup.Id[..8]} owes {missing.Count} orders");
        var rows = result.StandardOutput.Lines();
        missing.ExceptWith(rows.Select(line => long.Parse(line, CultureInfo.InvariantCulture)));
        return missing.Count > 0 ? $"it lacks {missing.Count} orders from before its time" : null;
    }
}
