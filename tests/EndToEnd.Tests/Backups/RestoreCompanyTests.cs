using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Restores beside one-off tasks, other projects, moved directories and the volumes of images.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class RestoreCompanyTests : BackupLabTest
{
    private const string Up = "swarmctl compose up --no-push-local --pull never";

    // The restore command waits for the file /result, and fails unless that says "ok".
    private const string Shop = """
        services:
          db:
            image: tiny
            restart: always
            volumes: ["db:/data"]
            healthcheck: {test: "true", interval: 500ms}
            deploy:
              labels:
                swarmorleans.backup: command
                swarmorleans.backup-command: cat /data/rows
                swarmorleans.backup-restore-command: >-
                  until [ -s /result ]; do sleep 1; done; cat > /data/rows; grep ok /result
        volumes:
          db:
        """;

    private const string Blog = """
        name: blog
        services:
          app: {image: tiny, restart: always, volumes: ["./uploads:/data"]}
        """;

    [Fact]
    public async Task Restores_GetAlongWithTheirCompany()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, "restic");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await CtlAsync("node pause h0");
        await DeployAsync(Shop);
        await CtlAsync(
            "service create --name wiki --image tiny --detach=false "
            + $"--mount type=bind,src={await Hosts[1].ShellAsync("mkdir wiki; printf $PWD/wiki")},dst=/data "
            + "--label swarmorleans.backup=/data=pause");
        await CtlAsync("node activate h0");
        await Hosts[0].WriteAsync("blog/compose.yaml", Blog);
        await RunAsync(Hosts[0], $"cd blog; {Up}; echo 1 > uploads/rows");
        await Hosts[1].ShellAsync($"echo 1 | tee wiki/rows {DataOf("shop_db")}/rows");
        await EnableAsync();

        await StepAsync("run waits while a dump loads", RunDuringALoadAsync);
        await StepAsync("a moved directory gets its earlier backup", MoveDirectoryAsync);
        await StepAsync("one project of a lost node fails alone", LoseNodeAsync);
        await StepAsync("an image's volume is reported, and outlives a cluster restore", RestoreClusterAsync);
        AssertStepsPassed();
    }

    private Task UntilLoadingAsync() =>
        Wait.UntilAsync("a dump loads", async () => (await ListAsync()).Restores.Any(row => row.IsLoadStarted));

    private async Task RunDuringALoadAsync()
    {
        var restore = CtlAsync("backup restore shop --force");
        await UntilLoadingAsync();
        var run = RunAsync(
            Hosts[0], "cd shop; swarmctl compose run --no-push-local --pull never db cat /data/rows 2> ../run.log");
        await Hosts[0].UntilPrintsAsync("cat run.log", "a restore is loading the dump");
        await Hosts[1].InsideAsync("shop_db", "echo ok > /result");
        await restore;
        Assert.Equal("1\n", await run);
    }

    private async Task MoveDirectoryAsync()
    {
        const string Consent = "swarmorleans.leave-data=/var/lib/home/blog/uploads";
        var earlier = BackupNames.ShortId((await LastGoodAsync("/var/lib/home/blog/uploads")).Snapshot);
        await RunAsync(Hosts[0], "mv blog moved; echo 2 > moved/uploads/rows");
        Assert.Contains(Consent, await FailsAsync(Hosts[0], $"cd moved; {Up} --relocate-mounts"));
        await Hosts[0].WriteAsync("moved/compose.override.yaml", $"""
            services:
              app:
                deploy:
                  labels: [{Consent}]
            """);
        await RunAsync(Hosts[0], $"cd moved; {Up} --relocate-mounts");
        await CtlAsync("backup run $PWD/moved/uploads");

        await CtlAsync($"backup restore blog --force --backup {earlier}");
        Assert.Equal("1\n", await Hosts[0].InsideAsync("blog_app", "cat /data/rows; echo 3 > /data/rows"));
        await CtlAsync("volume restore $PWD/moved/uploads --backup-of $PWD/blog/uploads --from-backup latest --force");
        Assert.Equal("1\n", await Hosts[0].InsideAsync("blog_app", "cat /data/rows"));
    }

    private async Task LoseNodeAsync()
    {
        await Hosts[1].ShellAsync("echo 2 > wiki/rows");
        await Hosts[1].PowerOffAsync();
        await Swarm.UntilNodeAsync(Hosts[1], NodeStatus.Types.State.Down);
        var restore = FailsAsync(Hosts[0], "swarmctl backup restore --lost-node h1");
        await UntilLoadingAsync();
        await Hosts[0].InsideAsync("shop_db", "echo bad > /result");
        Assert.Contains("project shop: the restore of volume shop_db failed", await restore);
        Assert.Equal("1\n", await Hosts[0].InsideAsync("wiki", "cat /data/rows"));
        restore = CtlAsync("backup restore --lost-node h1");
        await UntilLoadingAsync();
        await Hosts[0].InsideAsync("shop_db", "echo ok > /result");
        await restore;

        await Hosts[1].PowerOnAsync();
        await Hosts[0].UntilPrintsAsync("swarmctl status || true", "/wiki.*h1 has since returned");
        Assert.Matches("/wiki +h1 .*STALE", await CtlAsync("volume ls --local"));
        await CtlAsync("backup undo $PWD/wiki");
        Assert.Equal("2\n", await Hosts[1].InsideAsync("wiki", "cat /data/rows"));
    }

    private async Task RestoreClusterAsync()
    {
        await CtlAsync($"cluster backup state.backup --passphrase-file {PasswordFile}");
        await RunAsync(Hosts[1], "docker commit --change 'VOLUME /db/data' $(docker create tiny) nested");
        await CtlAsync(
            "service create --name late --image nested --constraint node.hostname==h1 --detach=false "
            + "--mount type=volume,src=late,dst=/db");
        await Hosts[0].UntilPrintsAsync("swarmctl status || true", "declares /db/data as a volume");
        await CtlAsync("backup run late");
        Assert.Matches("(?s)incomplete.*late on h1: lacks /db/data", await CtlAsync("backup ls"));
        await Hosts[1].InsideAsync("late", "echo kept > /db/data/late");
        var refusal = await FailsAsync(Hosts[0], "swarmctl volume restore late --from-backup latest --force");
        Assert.Contains("loses its data in /db/data", refusal);

        await Hosts[0].Swarmd.Process.StopAsync();
        await Hosts[0].Swarmd.DeleteStateAsync();
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
        await CtlAsync($"cluster restore state.backup --passphrase-file {PasswordFile}");
        await Hosts[1].UntilPrintsAsync("docker ps -aq -f name=late | wc -l", "^0");
        Assert.Equal("kept\n", await Hosts[1].ShellAsync($"cat {DataOf("*")}/late"));
    }
}
