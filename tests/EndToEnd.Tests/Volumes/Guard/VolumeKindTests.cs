using System.Text.RegularExpressions;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// One table of events over every kind of volume. The device and the bind mount are on a file system of their own,
/// which gets another device number at each mount.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class VolumeKindTests : BackupLabTest
{
    private const string Disk = "/var/lib/disk";
    private const string Up = "swarmctl compose up --no-push-local --pull never";
    private const string Release = $"echo VERSION=$(date +%s%N) > .env; {Up}";
    private const string Stop = "swarmctl compose stop";
    private const string Down = "swarmctl compose down";

    private const string Project = $$"""
        x-common: &common
          image: tiny
          restart: always
          environment: ["VERSION=${VERSION:-0}"]
          deploy: {labels: {swarmorleans.backup: /data=pause}, update_config: {monitor: 1s, failure_action: continue} }
        services:
          named: {<<: *common, volumes: ["named:/data"]}
          anonymous: {<<: *common, volumes: ["/data"]}
          device: {<<: *common, volumes: ["device:/data"]}
          bind: {<<: *common, volumes: ["{{Disk}}/bind:/data"]}
        volumes:
          named:
          device: {driver_opts: {type: none, o: bind, device: {{Disk}}/device} }
        """;

    private static readonly string[] Kinds = ["named", "anonymous", "device", "bind"];

    private readonly HashSet<string> _deviceNumbers = [];

    private Host Machine => Hosts[0];

    private string Image => Path.Combine(Lab.Directory, "data.img");

    // What each kind's task then reads, in the order of Kinds.
    private (string Event, Func<Task> Run, string Result)[] Table =>
    [
        ("first rows", () => WriteAsync("1"), "1 1 1 1"),
        ("backup", () => EnableAsync(), "1 1 1 1"),
        ("more rows", () => WriteAsync("2"), "2 2 2 2"),
        ("restart", () => ShellAsync("swarmctl compose restart"), "2 2 2 2"),
        ("release", () => ShellAsync(Release), "2 2 2 2"),
        ("reboot", () => RebootAsync(mounts: true), "2 2 2 2"),
        ("restore", () => CtlAsync("backup restore shop --force"), "1 1 1 1"),
        ("reboot without the disk", () => RebootAsync(mounts: false), "1 1 waits waits"),
        ("backup without the disk", FailToBackUpAsync, "1 1 waits waits"),
        ("release without the disk", () => StartWithoutDiskAsync($"{Release} -d"), "1 1 waits waits"),
        ("the disk returns", MountAsync, "1 1 1 1"),
        ("prune and undo", PruneAndUndoAsync, "2 2 2 2"),
        ("down and up", () => ShellAsync($"{Down}; {Up}"), "2 2 2 2"),
        ("stop, unmount and start", UnmountAsync, "2 2 waits waits"),
        ("down and up without the disk", () => StartWithoutDiskAsync($"{Down}; {Up} -d"), "2 2 waits waits"),
        ("the disk returns again", MountAsync, "2 2 2 2"),
        ("emptied by the user", () => ShellAsync($"{Stop}; rm {Disk}/*/rows; {Release}"), "2 2 empty empty"),
        ("reboot while empty", () => RebootAsync(mounts: true), "2 2 empty empty"),
        ("all data is lost", LoseEverythingAsync, "waits waits waits waits"),
        ("the loss is accepted", AcceptAsync, "empty empty empty empty"),
        ("other options", ChangeOptionsAsync, "empty empty empty empty"),
    ];

    [Fact]
    public async Task EveryKindOfVolume_HasItsData_OrItsTaskWaits()
    {
        await StartAsync(new LabOptions { Hosts = 1 }, "restic", "losetup", "mkfs.ext4");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await RunAsync(Machine, $"truncate -s 2G {Image}; mkfs.ext4 -q {Image}; mkdir -p {Disk}");
        await MountAsync();
        await RunAsync(Machine, $"mkdir {Disk}/device {Disk}/bind");
        await DeployAsync(Project);

        foreach (var (name, run, result) in Table)
        {
            Report($"== {name}");
            await run();
            foreach (var (kind, expected) in Kinds.Zip(result.Split(' ')))
            {
                await Machine.UntilPrintsAsync(StateOf(kind), $@"\A{expected}\s*\z");
            }
        }
    }

    private static string StateOf(string kind) => $"""
        id=$(docker ps -q -f label=com.docker.swarm.service.name=shop_{kind})
        if [ -n "$id" ]; then docker exec $id sh -c 'cat /data/rows 2> /dev/null || echo empty'
        elif swarmctl service explain shop_{kind} | grep -E 'is (not mounted|missing);' > /dev/null; then echo waits; fi
        """;

    private Task<string> ShellAsync(string line) => RunAsync(Machine, $"cd shop; {line}");

    private async Task WriteAsync(string row) =>
        await Task.WhenAll(Kinds.Select(kind => Machine.InsideAsync($"shop_{kind}", $"echo {row} > /data/rows")));

    // The earlier loop devices stay attached until the lab ends.
    private async Task MountAsync()
    {
        var number = await RunAsync(Machine, $"mount $(losetup --find --show {Image}) {Disk}; stat -c %d {Disk}");
        Assert.True(_deviceNumbers.Add(number));
    }

    private async Task UnmountAsync()
    {
        await ShellAsync($"{Stop}; umount {Disk}");
        await FailToBackUpAsync();
        await StartWithoutDiskAsync($"{Up} -d");
    }

    // "up -d" fails if the release has failed before the command returns, and warns otherwise. Both name the cause.
    private async Task StartWithoutDiskAsync(string line)
    {
        var result = await TryAsync(Machine, $"cd shop; {line}");
        Assert.Contains($"{Disk} is not mounted", result.StandardOutput);
        var hasReleaseFailed = Regex.IsMatch(result.StandardOutput, @"Error: release \d+ has failed");
        Assert.Equal(hasReleaseFailed ? 255 : 0, result.ExitCode);
    }

    private async Task RebootAsync(bool mounts)
    {
        await ShellAsync($"sync -f {Disk}");
        await Machine.PowerOffAsync();
        await Machine.BootAsync();
        if (mounts)
        {
            await MountAsync();
        }

        await Machine.Swarmd.RestoreNetworksAsync();
        await Machine.Engine.StartAsync();
        await Machine.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Machine);
    }

    private async Task FailToBackUpAsync() =>
        Assert.Contains($"{Disk} is not mounted", await FailsAsync(Machine, $"swarmctl backup run {Disk}/bind"));

    private async Task PruneAndUndoAsync()
    {
        await ShellAsync("docker system prune --all --volumes --force; docker volume prune --all --force");
        var aside = "$(docker volume ls -q -f name=shop_named-aside)";
        Assert.Equal("2\n", await ShellAsync($"docker run --rm --network none -v {aside}:/old tiny cat /old/rows"));
        await ShellAsync($"swarmctl volume backup {aside} aside.tar");
        await ShellAsync("swarmctl backup undo shop; swarmctl backup discard shop");
        Assert.Equal("rows\n", await ShellAsync($"ls -A {Disk}/bind"));
    }

    private async Task LoseEverythingAsync()
    {
        await ShellAsync($"{Stop}; umount {Disk}; docker container prune --force; docker volume prune --all --force");
        Assert.Contains("waiting for its data", await FailsAsync(Machine, $"cd shop; {Release}"));
    }

    private async Task AcceptAsync()
    {
        foreach (var kind in Kinds)
        {
            var explanation = await CtlAsync($"service explain shop_{kind}");
            await ShellAsync(Regex.Match(explanation, "start empty with \"(.+?)\"").Groups[1].Value);
        }
    }

    private async Task ChangeOptionsAsync()
    {
        var output = await ShellAsync($"{Down}; sed -i s,disk/device,disk/other, compose.yaml; {Up} -d");
        Assert.Matches($"device={Disk}/device .* but the file .*device={Disk}/other", output);
    }
}
