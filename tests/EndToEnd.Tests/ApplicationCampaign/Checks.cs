using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>What must hold once the faults have ended, as the site, the engines and swarmctl's output show it.</summary>
internal sealed class Checks(TestLab lab, Site site, Store[] stores, WriterWatch writers, History history)
{
    // Enough to meet both replicas.
    private const int RequestsPerProxy = 4;

    // In seconds: how long the operator waits before each look at status.
    private const int RemedyDelay = 20;

    private readonly HashSet<(Store Store, long Number)> _lost = [];

    /// <summary>The site takes writes through every host, and the volume has one writer.</summary>
    public Task<bool> SiteReturnsAsync() => history.ExpectAsync("the site returns by itself", async () =>
    {
        foreach (var host in lab.Managers)
        {
            await WriteToAllAsync(host);
        }

        writers.FindDatabase();
        return true;
    });

    /// <summary>The site takes writes, if need be after the remedies that status offers.</summary>
    public Task<bool> SiteReturnsWithRemediesAsync(Operator @operator)
    {
        HashSet<string> tried = [];
        return history.ExpectAsync("the site returns with the remedies of status", async () =>
        {
            try
            {
                var survivor = lab.Hosts.First(host => host.IsOn);
                await Wait.UntilAsync("the site answers", () => WriteToAllAsync(survivor), RemedyDelay);
                return true;
            }
            catch (LabException)
            {
                await @operator.FollowStatusAsync(tried);
                return false;
            }
        });
    }

    public Task NoRowIsLostAsync() => history.ExpectAsync("the orders and uploads can be read", async () =>
    {
        foreach (var store in stores)
        {
            var owed = store.Ledger.Owed();
            var stored = await store.ReadAsync();
            var lost = owed.Where(number => !stored.Contains(number) && _lost.Add((store, number))).ToList();
            if (lost.Count > 0)
            {
                var numbers = string.Join(' ', lost.Take(20));
                history.Violation($"{lost.Count} acknowledged {store.Items} are lost: {numbers}");
            }
        }

        return true;
    });

    /// <summary>Without a fault, no older release answers once the command has returned.</summary>
    public async Task ReleaseServesNowAsync(int release)
    {
        try
        {
            await RequireReleaseAsync(release);
        }
        catch (Exception e) when (e is LabException or HttpRequestException or TaskCanceledException)
        {
            history.Violation($"release {release} exited with 0, but {e.Message}");
        }
    }

    public Task ReleaseServesAsync(int release) => history.ExpectAsync(
        $"release {release}, which has succeeded, serves alone",
        async () =>
        {
            await RequireReleaseAsync(release);
            return true;
        });

    public Task ReleaseIsMigratedAsync(int release) => history.ExpectAsync(
        $"release {release}, which exited with 0, is migrated",
        async () => (await site.ReadAsync("migrations")).Contains(release));

    public Task HostIsEmptyAsync(Host host) => history.ExpectAsync(
        $"{host}, whose drain exited with 0, runs no container but the WAL receiver",
        async () => (await ContainersAsync(host, [])).All(IsWalReceiver));

    public void DatabaseIsOn(IEnumerable<Host> expected, Host actual)
    {
        if (!expected.Contains(actual))
        {
            history.Violation($"the volume's move exited with 0, but the database runs on {actual}");
        }
    }

    public Task JobRunsAfterAsync(DateTimeOffset time) => history.ExpectAsync(
        "the scheduled job runs after the last fault",
        async () => (await site.ReadAsync("reports")).Any(at => at >= time.ToUnixTimeSeconds()));

    /// <summary>Each container belongs to a listed task, and each running one to a task that has not stopped.</summary>
    public Task NoContainerIsLeftAsync() => history.ExpectAsync("the swarm lists every container", async () =>
    {
        await RequireListedAsync([]);
        await RequireListedAsync(["--all"]);
        return true;
    });

    private static bool IsWalReceiver(string container) =>
        container.Contains("pg_receivewal", StringComparison.Ordinal);

    private static async Task<string[]> ContainersAsync(Host host, string[] flags)
    {
        const string Format = """{{.Label "com.docker.swarm.task.id"}} {{.Names}} {{.Status}} {{.Command}}""";
        return (await host.Engine.DockerAsync(["ps", "--no-trunc", "--format", Format, .. flags])).Lines();
    }

    private async Task<bool> WriteToAllAsync(Host proxy)
    {
        foreach (var store in stores)
        {
            await store.Site.WriteAsync(proxy);
        }

        return true;
    }

    private async Task RequireReleaseAsync(int release)
    {
        foreach (var host in lab.Managers)
        {
            for (var i = 0; i < RequestsPerProxy; i++)
            {
                var answered = await site.WriteAsync(host);
                if (answered != release)
                {
                    throw new LabException($"release {answered} answered through {host}");
                }
            }
        }
    }

    private async Task RequireListedAsync(string[] flags)
    {
        var tasks = (await lab.Client.RunAsync("swarmctl", ["task", "ls", "--quiet", .. flags])).Lines();
        var receivers = 0;
        foreach (var host in lab.Hosts)
        {
            foreach (var container in await ContainersAsync(host, flags))
            {
                var isFirstReceiver = IsWalReceiver(container) && receivers++ == 0;
                if (!isFirstReceiver && !tasks.Contains(container.Split(' ')[0]))
                {
                    throw new LabException($"{host} has {container}");
                }
            }
        }
    }
}
