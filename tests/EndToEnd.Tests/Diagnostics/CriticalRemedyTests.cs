using System.Text.RegularExpressions;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Each test breaks a site on h1, does by hand what <c>status</c> says and no more, and requests the site again.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class CriticalRemedyTests : LabTest
{
    private const string Status = "swarmctl status --all";
    private const string Update = "swarmctl service update web -d";
    private const string Visit = "curl -fsSLk -m 3 http://shop.test/cgi-bin/who";

    private Host Manager => Hosts[0];

    private Host Worker => Hosts[1];

    [Fact]
    public async Task StoppedEngine_AndFullDisk()
    {
        await ServeAsync(diskMegabytes: 1024);

        await Worker.Engine.Process.StopAsync();
        await RemedyAsync("restart the engine", () => Worker.Engine.StartAsync());

        await Worker.ShellAsync("cat /dev/zero > filler || true");
        await RemedyAsync("delete files or enlarge the disk", () => Worker.ShellAsync("rm filler"));
        await Manager.ShellAsync("swarmctl service update web --force --detach=false");
    }

    [Fact]
    public async Task MissingNft_AndMissingWireGuard()
    {
        await ServeAsync();

        await UninstallAsync("/usr/sbin", "nft");
        await RemedyAsync("fix that on h1", () => Worker.ShellAsync("umount --lazy /usr/sbin"));

        await Manager.ShellAsync("swarmctl cluster update default --encrypt-traffic");
        await UninstallAsync("/usr/bin", "wg");
        await RemedyAsync("install wireguard-tools", () => Worker.ShellAsync("umount --lazy /usr/bin"));
    }

    [Fact]
    public async Task UnmountedVolumeDisk()
    {
        const string Volumes = "/var/lib/docker/volumes";
        await ServeAsync();
        await Worker.ShellAsync($"mkdir disk; mount --bind disk {Volumes}");
        await Worker.Engine.RestartAsync();
        await Manager.ShellAsync(
            "swarmctl service update web --mount-add src=data,dst=/data --volume-affinity require --detach=false");
        await Manager.ShellAsync("swarmctl exec web -- sh -c 'echo row > /data/rows; sync'");
        await Manager.UntilPrintsAsync("swarmctl volume ls --local", "data .*h1");

        await Worker.PowerOffAsync();
        await Worker.PowerOnAsync();
        await RemedyAsync("mount its disk on h1 and restart the engine", async () =>
        {
            await Worker.ShellAsync($"mount --bind disk {Volumes}");
            await Worker.Engine.RestartAsync();
        });

        Assert.Equal("row\n", await Worker.InsideAsync("web", "cat /data/rows"));
    }

    [Fact]
    public async Task OccupiedPort_AndProxyWithoutNode()
    {
        await ServeAsync();

        await Manager.ShellFailsAsync("swarmctl ingress enable --constraint node.labels.edge==yes");
        await Manager.UntilPrintsAsync("ss -Hltn sport = :80 | wc -l", "^0");
        var rival = await Manager.StartAsync("rival", "busybox", "httpd", "-f", "-p", "80");
        await UntilAdvisedAsync("make a node match the proxy's constraints");
        await Manager.ShellAsync("swarmctl node update h0 --label edge=yes");

        await UntilAdvisedAsync("stop the program that has it (ss -ltnp)");
        Assert.Contains("busybox", await Manager.ShellAsync("ss -ltnp"));
        await rival.StopAsync();
        await UntilRecoveredAsync();
    }

    [Fact]
    public async Task WrongPort_LostLogin_AndMissingCertificate()
    {
        const string Login = "--route-add login.internal/cgi-bin:80";
        await ServeAsync();

        await Manager.ShellAsync($"{Update} --route shop.test:81,plain-http");
        await RemedyAsync("port", () => Manager.ShellAsync($"{Update} --route shop.test:80,plain-http"));

        await Manager.ShellAsync($"{Update} --route shop.test:80");
        await RemedyAsync("store a new certificate as a secret", () => Manager.ShellAsync("""
            openssl req -x509 -newkey rsa:2048 -nodes -days 90 -keyout key.pem -out cert.pem \
              -subj /CN=shop.test -addext subjectAltName=DNS:shop.test
            cat cert.pem key.pem | swarmctl secret create shop
            swarmctl ingress enable --certificate shop
            """));

        await Manager.ShellAsync($"{Update} {Login} --route-add shop.test:80,forward-auth=login.internal/cgi-bin/who");
        await Manager.ShellAsync($"{Update} --route-rm login.internal/cgi-bin");
        await RemedyAsync("restore it, or name another", () => Manager.ShellAsync($"{Update} {Login}"));
    }

    [Fact]
    public async Task FailingRequests()
    {
        const string Script = "/www/cgi-bin/who";
        await ServeAsync();

        await Worker.InsideAsync("web", $"""cp {Script} /good; sed -i '1a printf "Status: 500 Bad\\r\\n"' {Script}""");
        await Client.StartAsync("visitor", "sh", "-c", $"while sleep 0.5; do {Visit}; done");

        await RemedyAsync("fix the errors that \"swarmctl route logs shop.test --errors\" shows", async () =>
        {
            Assert.Contains("/cgi-bin/who 500", await Manager.ShellAsync("swarmctl route logs shop.test --errors"));
            await Worker.InsideAsync("web", $"cp /good {Script}");
        });
    }

    private async Task ServeAsync(int diskMegabytes = 0)
    {
        var options = new LabOptions { Hosts = 2, DiskMegabytes = diskMegabytes };
        await StartAsync(options, "curl", "openssl", "ss", "wg", "wireguard-go");
        await Lab.Dns.AddAsync("shop.test", Manager);
        await Manager.ShellAsync("""
            swarmctl ingress enable
            swarmctl service create --name web --image tiny --route shop.test:80,plain-http \
              --constraint node.hostname==h1 --update-monitor 1s --detach=false
            """);
        await UntilRecoveredAsync();
    }

    // Character device 0:0 is a whiteout of overlayfs.
    private async Task UninstallAsync(string folder, string program)
    {
        await Worker.ShellAsync($"""
            hidden=$(mktemp -d -p /run)
            mknod $hidden/{program} c 0 0
            mount -t overlay -o lowerdir=$hidden:{folder} overlay {folder}
            """);
        await Worker.Swarmd.RestartAsync();
    }

    private async Task RemedyAsync(string advice, Func<Task> byHand)
    {
        await UntilAdvisedAsync(advice);
        await byHand();
        await UntilRecoveredAsync();
    }

    private Task UntilAdvisedAsync(string advice) =>
        Manager.UntilPrintsAsync(Status, $@"CRITICAL .*(\n +.*)*?\n +Remedy: .*{Regex.Escape(advice)}", seconds: 240);

    private async Task UntilRecoveredAsync()
    {
        await Client.UntilPrintsAsync(Visit, "^[0-9a-f]{12} ");
        await Manager.UntilPrintsAsync(Status, "No problems found", seconds: 240);
    }
}
