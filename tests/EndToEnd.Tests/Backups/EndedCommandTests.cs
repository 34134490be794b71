using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Commands are ended beside a PostgreSQL that is PID 1. A crash would empty its unlogged table.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class EndedCommandTests : BackupLabTest
{
    private const string Sleep = "psql -c 'select pg_sleep(600)'";
    private const string Container = "$(docker ps -qf name=shop_db)";

    // A continuous backup keeps one psql for itself.
    private const string Others =
        $"docker top {Container} -o pid,args | awk 'NR > 1 && $2 !~ /^postgres/ && $2 !~ /bin.psql/'";

    private Host Node => Hosts[0];

    [Fact]
    public async Task Exec_EndsWithItsClient_AndTheServerDoesNotNotice()
    {
        await OpenAsync();
        string[] scripts =
        [
            $"{Sleep}; touch /tmp/next",
            "pg_dumpall | gzip | sleep 600",
            $"while :; do {Sleep} | cat; done",
            "trap '' PIPE; sh -c 'while :; do echo; sleep 0.01; done' | sleep 600",
            "tar -cz /usr /lib | sleep 600",
            $"({Sleep} &); {Sleep} & exec sleep 600",
            "nohup pg_dumpall | sleep 600",
        ];
        foreach (var script in scripts)
        {
            await CaseAsync(script, async () => await (await ExecAsync(script)).KillAsync());
        }

        await CaseAsync("SIGTERM", async () => await (await ExecAsync($"{Sleep}; true")).StopAsync());
        await CaseAsync("a terminal", async () => await (await TypeAsync(Sleep)).KillAsync());
        await CaseAsync("swarmd stops", StopDuringExecAsync);
        await CaseAsync("swarmd dies", DieUnderTerminalAsync);
        AssertStepsPassed();

        var client = await ExecAsync("nohup sh -c 'touch /on; while [ -e /on ]; do sleep 1; done; touch /end'; :");
        await Node.UntilPrintsAsync($"docker exec {Container} ls /on", "^/on");
        await client.KillAsync();
        await Node.UntilPrintsAsync($"{Others} | grep -c nohup", "^0");
        await Node.InsideAsync("shop_db", "rm /on");
        await Node.UntilPrintsAsync($"docker exec {Container} ls /end", "^/end");
        await AssertUnharmedAsync();

        // Nothing ends this command, and the loss of its terminal must not do that either.
        async Task DieUnderTerminalAsync()
        {
            var terminal = await TypeAsync("psql -c 'select pg_sleep(15)'; exit");
            await Node.Swarmd.Process.KillAsync();
            await RestartAsync();
            await terminal.KillAsync();
        }

        async Task StopDuringExecAsync()
        {
            await ExecAsync("pg_dumpall | sleep 600");
            await Node.Swarmd.Process.StopAsync();
            await RestartAsync();
        }
    }

    [Fact]
    public async Task Backup_IsInterrupted_AndTheServerDoesNotNotice()
    {
        await OpenAsync();
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();

        await CaseAsync("a timeout", TimeOutAsync);
        await CaseAsync("restic dies", () => InterruptAsync("pg_dump", KillResticAsync));
        await CaseAsync("swarmd stops", () => InterruptAsync("pg_dump", Node.Swarmd.Process.StopAsync));
        await CaseAsync("swarmd dies", () => InterruptAsync("pg_dump", Node.Swarmd.Process.KillAsync));
        await EnableAsync("--continuous");
        await CaseAsync("a base backup", () => InterruptAsync("pg_basebackup", KillResticAsync));
        AssertStepsPassed();

        async Task TimeOutAsync()
        {
            await CtlAsync("service update shop_db --label-add swarmorleans.backup-command-timeout=5s");
            await SqlAsync("begin; lock table orders; prepare transaction 'lock'");
            Assert.Contains("printed nothing for 5s", await FailsAsync(Node, "swarmctl backup run shop_db"));
            await UntilEndedAsync();
            await SqlAsync("rollback prepared 'lock'");
            await CtlAsync("service update shop_db --label-rm swarmorleans.backup-command-timeout");
        }

        Task KillResticAsync() => Node.ShellAsync("kill -9 $(pidof restic)");
    }

    private async Task InterruptAsync(string program, Func<Task> fault)
    {
        await UntilIdleAsync();
        var backup = TryAsync(Node, "swarmctl backup run shop_db");
        await Node.ShellAsync($"timeout 100 sh -c 'until pidof {program}; do sleep 0.02; done'");
        await fault();
        await RestartAsync();
        await backup;
    }

    private async Task RestartAsync()
    {
        if (!Node.Swarmd.Process.IsRunning)
        {
            await Node.Swarmd.StartAsync();
            await Swarm.UntilReadyAsync(Node);
        }
    }

    private Task CaseAsync(string name, Func<Task> end) => StepAsync(name, async () =>
    {
        await end();
        await UntilEndedAsync();
        await AssertUnharmedAsync();
    });

    private async Task OpenAsync()
    {
        var image = DatabaseImages.Postgres;
        string[] tools = ["/usr/lib/postgresql/15/bin/pg_basebackup", "/usr/lib/postgresql/15/bin/pg_receivewal"];
        image = image with { Programs = [.. image.Programs, .. tools, "nohup"] };
        await StartAsync(new LabOptions { Hosts = 1, Images = [image] }, "restic");
        await DeployAsync("""
            services:
              db:
                image: postgres
                restart: always
                command: postgres -c max_prepared_transactions=1
                environment: {POSTGRES_PASSWORD: secret, PGUSER: postgres}
                volumes: ["db:/var/lib/postgresql/data"]
                deploy: {labels: {swarmorleans.backup: postgres, swarmorleans.backup-trial: "false"}}
            volumes: {db: }
            """);
        await UntilListeningAsync(Node);
        await SqlAsync("create unlogged table carts as select 1");
        await SqlAsync("create table orders as select repeat(md5(n::text), 30000) from generate_series(1, 300) n");
        Assert.Equal("postgres\n", await Node.InsideAsync("shop_db", "cat /proc/1/comm"));
    }

    private async Task<HostProcess> ExecAsync(string script)
    {
        var client = await Node.StartAsync("client", "swarmctl", "exec", "shop_db", "--", "sh", "-c", script);
        await Node.UntilPrintsAsync(Others, @"\n.*(psql|sleep)");
        return client;
    }

    // An interactive shell gives its jobs process groups of their own.
    private async Task<HostProcess> TypeAsync(string line)
    {
        await Node.WriteAsync("keys", $"{line}\n");
        const string Terminal = "exec script -qc 'exec swarmctl exec -it shop_db sh' /dev/null < <(cat keys; sleep 99)";
        var client = await Node.StartAsync("client", "bash", "-c", Terminal);
        await Node.UntilPrintsAsync(Others, "psql");
        return client;
    }

    private Task UntilEndedAsync() => Node.UntilPrintsAsync(Others, @"\A\z", seconds: 60);

    private Task<string> SqlAsync(string sql) => Node.InsideAsync("shop_db", $"psql -qAtc \"{sql}\"");

    private async Task AssertUnharmedAsync()
    {
        Assert.Equal("1\n", await SqlAsync("table carts"));
        Assert.DoesNotContain("next", await Node.InsideAsync("shop_db", "ls /tmp"));
        var log = await Node.ShellAsync($"docker logs {Container} 2>&1");
        Assert.DoesNotContain("reinitializing", log);
    }
}
