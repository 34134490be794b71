using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A volume of the strict plugin in tests/CsiPlugin, which rejects calls that are out of order.</summary>
public sealed class ClusterVolumeTests : LabTest
{
    [Fact]
    public async Task Volume_FollowsItsTask_AndIsAttachedToOneNodeAtATime()
    {
        var options = new LabOptions { Hosts = 2, Managers = 0, SwarmdFlags = ["--csi-plugin", "loop=/run/csi.sock"] };
        await StartAsync(options, "losetup", "mkfs.ext4");
        var pool = Directory.CreateDirectory(Path.Combine(Lab.Directory, "pool")).FullName;
        foreach (var host in Hosts)
        {
            await host.StartAsync("csi", BuiltPrograms.Find("CsiPlugin", "csi-loop"), "/run/csi.sock", pool, host.Name);
            await Wait.UntilAsync("the plugin listens", () => File.Exists(host.PathOf("/run/csi.sock")));
        }

        await Swarm.CreateAsync(managers: 1);
        await Swarm.CtlAsync("volume", "create", "data", "--driver", "loop", "--required-bytes", "32M");
        await Hosts[0].ShellAsync(
            "swarmctl service create --name writer --constraint node.hostname==h1 --hostname '{{.Node.Hostname}}' " +
            "--mount type=cluster,src=data,dst=/data tiny sh -c 'hostname >> /data/hosts; exec serve'");
        await UntilHoldsAsync(Hosts[1], "h1\n");
        Assert.Contains("volume is still in use", await Hosts[0].ShellFailsAsync("swarmctl volume rm data"));

        await Hosts[0].ShellAsync(
            "swarmctl service update writer --constraint-rm node.hostname==h1 --constraint-add node.hostname==h0");
        await UntilHoldsAsync(Hosts[0], "h1\nh0\n");

        await Swarm.CtlAsync("service", "rm", "writer");
        await Wait.UntilAsync(
            "the volume is released",
            async () => (await Swarm.TryCtlAsync("volume", "rm", "data")).IsSuccess);
        var log = Path.Combine(pool, "vol-data.log");
        await Hosts[0].UntilPrintsAsync($"cat {log}", "DeleteVolume");
        Assert.DoesNotContain("REJECTED", await Hosts[0].RunAsync("cat", log));
        Assert.Equal(
            [
                "ControllerPublishVolume h1", "ControllerUnpublishVolume h1",
                "ControllerPublishVolume h0", "ControllerUnpublishVolume h0",
            ],
            (await Hosts[0].ShellAsync($"grep ^Controller {log} | uniq")).Lines());
    }

    private static Task UntilHoldsAsync(Host host, string lines) => Wait.UntilAsync(
        $"the volume on {host} holds {lines}",
        async () => await host.InsideAsync("writer", "cat /data/hosts") == lines);
}
