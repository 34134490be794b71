using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Nested and shared bind mounts, a single file, a mount point and a symbolic link on one server.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class BindBackupTests : BackupLabTest
{
    private const string Shop = "/var/lib/shop";

    private const string Project = """
        services:
          app:
            image: tiny
            restart: always
            volumes: ["./media:/media", "./notes.txt:/notes.txt", "/var/lib/outside:/outside"]
            deploy: {labels: {swarmorleans.backup: /media=stop}}
          scaler:
            image: tiny
            restart: always
            volumes: ["./media/small:/small"]
          web:
            image: tiny
            restart: always
            volumes: [".:/site:ro", "./media:/media:ro"]
            labels: {swarmorleans.backup: "off"}
        """;

    [Fact]
    public async Task BindMounts_AreBackedUpAndRestored()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "restic");
        var host = Hosts[0];
        await host.WriteAsync($"{Shop}/compose.yaml", Project);
        await InShopAsync("mkdir -p media/small media/share share ../outside; echo theirs > ../outside/file");
        await InShopAsync("echo 1 | tee notes.txt index.html media/small/photo; ln -s /var/lib/outside media/link");
        Assert.Contains("under deploy.labels", await InShopAsync("swarmctl compose up --no-push-local --pull never"));
        await InShopAsync("mount --bind ../outside media/share; mount --bind ../outside share");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();

        await StepAsync("no mount point is crossed, and gaps are shown", async () =>
        {
            Assert.Contains($"are not backed up: {Shop}/media/share", await CtlAsync("backup ls"));
            Assert.Equal("/_data /_data/file", await FilesOfAsync("/var/lib/outside"));
            Assert.Equal("/_data /_data/link /_data/small /_data/small/photo", await FilesOfAsync($"{Shop}/media"));
            Assert.Equal("/shop /shop/compose.yaml /shop/index.html", await FilesOfAsync(Shop));
            await CtlAsync($"backup verify {Shop}/notes.txt");
            var restore = $"swarmctl volume restore {Shop}/media --from-backup latest --force";
            Assert.Contains("is a mount point", await FailsAsync(host, restore));
        });
        await InShopAsync("umount media/share share");

        await StepAsync("a restore replaces only what is written, and is undone", async () =>
        {
            await InShopAsync("echo 2 | tee notes.txt index.html media/small/photo");
            await CtlAsync("backup restore shop --force");
            Assert.Equal("1 1 1 2", await SeenAsync());
            await CtlAsync("backup undo shop");
            Assert.Equal("2 2 2 2", await SeenAsync());
            await CtlAsync("backup discard shop");
            Assert.DoesNotContain(".swarmorleans", await InShopAsync("ls -a . .."));
        });

        await StepAsync("a deleted project directory returns", async () =>
        {
            await InShopAsync($"swarmctl compose stop; rm -r {Shop}");
            await CtlAsync("backup restore shop --force");
            await InShopAsync("swarmctl compose start");
            Assert.Equal("1 1 1 1", await SeenAsync());
        });

        await StepAsync("a directory that starts again empty is not the latest backup", async () =>
        {
            await InShopAsync("swarmctl compose stop; rm -r media; mkdir media");
            Assert.Contains("doubtful", await FailsAsync(host, $"swarmctl backup run {Shop}/media"));
            var restore = $"swarmctl volume restore {Shop}/media --from-backup latest --force";
            Assert.Contains("empty", await FailsAsync(host, restore));
        });

        await StepAsync("a source that has become a link is not followed", async () =>
        {
            await InShopAsync("ln -sf ../outside/file notes.txt");
            Assert.Contains("is a symbolic link", await FailsAsync(host, $"swarmctl backup run {Shop}/notes.txt"));
        });
        AssertStepsPassed();
    }

    [Fact]
    public async Task ReadOnlyFile_Returns_AfterTheEngineHasPutADirectoryInItsPlace()
    {
        const string Up = "swarmctl compose up --no-push-local --pull never";
        await StartAsync(new LabOptions { Hosts = 1 }, "restic");
        await Hosts[0].WriteAsync($"{Shop}/compose.yaml", """
            services:
              web: {image: tiny, restart: always, volumes: ["./site.conf:/site.conf:ro"]}
            """);
        await InShopAsync($"echo 1 > site.conf; {Up}");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        await InShopAsync($"rm site.conf; mkdir site.conf; {Up} --force-recreate");
        await Hosts[0].InsideAsync("shop_web", "test -d /site.conf");

        await CtlAsync("backup restore shop --force");

        Assert.Equal("1\n", await Hosts[0].InsideAsync("shop_web", "cat /site.conf"));
    }

    private Task<string> InShopAsync(string line) => RunAsync(Hosts[0], $"cd {Shop}; {line}");

    private async Task<string> SeenAsync()
    {
        var text = await Hosts[0].InsideAsync("shop_app", "cat /notes.txt")
            + await Hosts[0].InsideAsync("shop_scaler", "cat /small/photo")
            + await Hosts[0].InsideAsync("shop_web", "cat /media/small/photo /site/index.html");
        return string.Join(' ', text.Lines());
    }

    private async Task<string> FilesOfAsync(string path)
    {
        var restic = $"restic --no-lock --password-file {PasswordFile} -r {Target}/{BackupNames.RepositoryOf(path)}";
        return string.Join(' ', (await RunAsync(Client, $"{restic} ls latest | grep ^/")).Lines());
    }
}
