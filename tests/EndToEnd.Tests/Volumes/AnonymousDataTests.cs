using System.Text.RegularExpressions;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A blog keeps its uploads in the VOLUME of its image.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AnonymousDataTests : BackupLabTest
{
    private const string Up = "cd shop; swarmctl compose up --no-push-local --pull never";

    private const string Project = """
        services:
          web:
            image: blog
            restart: always
            deploy: {labels: {swarmorleans.route: "blog.test:80,plain-http"}, update_config: {monitor: 2s}}
        """;

    [Fact]
    public async Task Uploads_AreWaitedFor_RestoredAfterDownV_AndKeptByThePrintedName()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, "restic");
        const string Commit = "docker commit -c 'VOLUME /uploads /tmp' $(docker create tiny) blog";
        await Task.WhenAll(Hosts.Select(host => host.ShellAsync(Commit)));
        await CtlAsync("node pause h1");
        await DeployAsync(Project);
        await InTaskAsync("cp /etc/hosts /uploads/photo");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        await UntilIdleAsync();
        var before = DateTime.UtcNow;

        await RunAsync(Swarm.Contact, "swarmctl node activate h1; swarmctl node drain h0");
        await Swarm.Contact.UntilPrintsAsync("swarmctl service explain shop_web", @"volume move shop_web\.1\.uploads");
        Assert.Empty(await Hosts[1].Engine.ContainersAsync("shop_web"));
        await RunAsync(Swarm.Contact, "swarmctl node pause h1; swarmctl node activate h0");
        await Swarm.UntilRunningAsync("shop_web");

        await RunAsync(Swarm.Contact, "cd shop; swarmctl compose down -v");
        await RunAsync(Swarm.Contact, Up);
        await CtlAsync("backup run");
        Assert.Empty(await InTaskAsync("ls /uploads"));
        var plan = await CtlAsync("backup restore shop --dry-run");
        var id = Assert.Single(Regex.Matches(plan, @"earlier anonymous volume, .*?: (\w+) ")).Groups[1].Value;
        Assert.Contains(id, await CtlAsync($"backup restore shop --before {before:s}Z --dry-run"));
        await CtlAsync($"backup restore shop --backup {id} --force");
        Assert.Equal("photo\n", await InTaskAsync("ls /uploads"));
        await CtlAsync("backup run");
        Assert.DoesNotContain("earlier", await CtlAsync("backup restore shop --dry-run"));

        var named = $"{Project}\n    volumes: [\"uploads:/uploads\"]\nvolumes:\n  uploads:\n";
        await Swarm.Contact.WriteAsync("shop/compose.yaml", named);
        var name = Assert.Single(Regex.Matches(await FailsAsync(Swarm.Contact, Up), "\"(name: .+?)\"")).Groups[1];
        await DeployAsync($"{named}    {name}\n");
        Assert.Equal("photo\n", await InTaskAsync("ls /uploads"));
    }

    private Task<string> InTaskAsync(string command) =>
        Hosts[0].ShellAsync($"docker exec $(docker ps -qf label=com.docker.swarm.service.name=shop_web) {command}");
}
