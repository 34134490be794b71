using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A service never starts on other data than it last wrote, by what a real engine shows of it.</summary>
public sealed class KeptDataTests : LabTest
{
    private const string Up = "swarmctl compose up --no-push-local --pull never";
    private const string Read = "cat /data/rows /uploads/photo /files/note";
    private const string Written = "row\nphoto\nnote\n";

    // Docker fills the volume at /www with the image's files.
    private const string Project = """
        services:
          app:
            image: app:${TAG:-good}
            restart: always
            volumes: ["${DATA:-data}:/data", "${PAGES:-pages}:/www", "./files:/files"]
            deploy: {update_config: {monitor: "${MONITOR:-1s}", failure_action: rollback}}
        volumes: {data: , data2: , pages: , pages2: }
        """;

    private const string Images = """
        build() { docker commit -c 'VOLUME /uploads' -c "CMD $2" base app:$1; }
        docker create --name base tiny
        build good 'exec serve'
        build typo 'touch /data/new; exit 1'
        build converter 'echo converted > /data/rows; exit 1'
        """;

    private Host Node => Hosts[0];

    [Fact]
    public async Task Service_KeepsItsData_ThroughEditsABackupDownAndCrashes()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        await Node.ShellAsync(Images);
        await Node.WriteAsync("shop/compose.yaml", Project);
        await RunAsync($"mkdir files; PAGES=pages2 {Up}");
        await InAppAsync("echo photo > /uploads/photo; echo note > /files/note; echo row > /data/rows");

        await RenameVolumesAsync();
        await BackUpAsync();
        await ReplaceDirectoryAsync();
        await CrashAsync();
    }

    private async Task RenameVolumesAsync()
    {
        const string Refusal = "would leave the data in shop_data on h0 behind";
        var task = await TaskIdAsync();

        // The agent reports the first write in the background.
        await Node.UntilPrintsAsync($"cd shop; DATA=data2 {Up} --dry-run 2>&1 || true", Refusal);
        Assert.Contains(Refusal, await FailsAsync($"DATA=data2 {Up}"));
        Assert.Equal(task, await TaskIdAsync());

        await RunAsync(Up);
        Assert.NotEqual(task, await TaskIdAsync());
        Assert.Equal(Written, await InAppAsync(Read));
    }

    private async Task BackUpAsync()
    {
        var task = await TaskIdAsync();
        await InAppAsync("touch /layer");

        Assert.Contains("rows", await RunAsync("swarmctl volume backup shop_data ../data.tgz; tar -tf ../data.tgz"));

        Assert.Equal(task, await TaskIdAsync());
        await InAppAsync("test -e /layer");
    }

    // The anonymous volume returns with the directory.
    private async Task ReplaceDirectoryAsync()
    {
        await RunAsync("swarmctl compose down; mv files ../former; mkdir files; echo other > files/note");

        Assert.Contains("shop/files on h0 has been replaced by another directory", await FailsAsync(Up));
        Assert.Empty(await Node.Engine.ContainersAsync("shop_app"));

        await RunAsync("mv files ../other; mv ../former files");
        await Swarm.UntilRunningAsync("shop_app");
        Assert.Equal(Written, await InAppAsync(Read));
    }

    private async Task CrashAsync()
    {
        await FailsAsync($"TAG=typo MONITOR=1m {Up}");
        Assert.Equal("app:good", await ImageAsync());

        var failure = await FailsAsync($"TAG=converter MONITOR=1m {Up}");
        Assert.Contains("the new image has changed the data", failure);
        Assert.Equal("app:converter", await ImageAsync());
    }

    private async Task<string> ImageAsync() => (await Swarm.ServiceAsync("shop_app")).Spec.Task.Container.Image;

    private async Task<string> TaskIdAsync() => (await Swarm.RunningAsync("shop_app")).Single().Id;

    private Task<string> InAppAsync(string line) => Node.InsideAsync("shop_app", line);

    private Task<string> RunAsync(string line) => Node.ShellAsync($"cd shop; {line}");

    private Task<string> FailsAsync(string line) => Node.ShellFailsAsync($"cd shop; {line}");
}
