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
    public async Task Uploads_AreWarnedOf_RestoredAfterDown_AndKeptByThePrintedLines()
    {
        await StartAsync(new LabOptions { Hosts = 2 }, "restic");
        await Hosts[0].ShellAsync("docker commit -c 'VOLUME /uploads /tmp' $(docker create tiny) blog");
        await CtlAsync("node pause h1");
        await Swarm.Contact.WriteAsync("shop/compose.yaml", Project);
        Assert.Contains("anonymous volume at /uploads behind", await RunAsync(Swarm.Contact, Up));
        await InTaskAsync("cp /etc/hosts /uploads/photo");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        await UntilIdleAsync();
        var before = DateTime.UtcNow;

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

        var lines = Regex.Match(await CtlAsync("status || true"), "the service \"(.*)\", and the file \"(.*)\"").Groups;
        await Swarm.Contact.WriteAsync("shop/compose.yaml", $"{Project}\n    {lines[1]}\n{lines[2]}\n");
        Assert.DoesNotContain("anonymous volume", await RunAsync(Swarm.Contact, Up));
        Assert.Equal("photo\n", await InTaskAsync("ls /uploads"));
    }

    private Task<string> InTaskAsync(string command) =>
        Hosts[0].ShellAsync($"docker exec $(docker ps -qf label=com.docker.swarm.service.name=shop_web) {command}");
}
