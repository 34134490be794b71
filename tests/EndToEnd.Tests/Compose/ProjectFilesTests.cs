using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A project's bind mounts and volumes, when its directory is on a node and when it is not.</summary>
public sealed class ProjectFilesTests(SharedLab shared) : SharedLabTest(shared)
{
    // The first job appends to a file in a directory of user 1234, and the second prints it.
    private const string Jobs = """
        services:
          writer:
            image: tiny
            user: "1234"
            command: /run.sh
            volumes: ["./data:/data", "./run.sh:/run.sh", "./missing:/missing"]
          reader:
            image: tiny
            command: sh -c 'xargs < /data/lines'
            volumes: ["./data:/data:ro"]
            depends_on: {writer: {condition: service_completed_successfully}}
        """;

    [Fact]
    public async Task DirectoryOfTheClient_IsShipped_AndSeedsAVolumeOnce()
    {
        await StartAsync();
        await WriteJobsAsync(Client, "shipped");
        await RemountRunAsync("noexec"); // As systemd mounts it.
        await ComposeAsync(Client, "shipped", "up");
        Assert.EndsWith(" seed run\n", await ComposeAsync(Client, "shipped", "logs reader"));

        await ComposeAsync(Client, "shipped", "down");
        await Client.WriteAsync("shipped/data/lines", "other\n");
        Assert.Contains("up --force-reseed ./data", await ComposeAsync(Client, "shipped", "up"));
        Assert.EndsWith(" seed run run\n", await ComposeAsync(Client, "shipped", "logs reader"));
        var output = await ComposeAsync(Client, "shipped", "up --force-reseed ./data --exit-code-from reader");
        Assert.Contains("reader-1  | other run\n", output);

        await ComposeAsync(Client, "shipped", "down -v");
        Assert.Contains(
            await VolumesAsync("shipped"),
            name => name.StartsWith("shipped_data-", StringComparison.Ordinal));
        foreach (var host in Hosts)
        {
            await host.UntilPrintsAsync("grep -c ' /run/swarmorleans-[0-9a-f]*/' /proc/self/mounts", "^0$");
        }

        await RemountRunAsync("exec");
    }

    [Fact]
    public async Task DirectoryOnAWorker_IsBoundThere_AndACopyDoesNotReplaceIt()
    {
        await StartAsync();
        var worker = Hosts[2];
        await worker.ShellAsync($"swarmctl context create team --use --login {Lab.Directory}/login {Hosts[0].Address}");
        await WriteJobsAsync(worker, "bound");
        Assert.Contains("./data at /data in bound_writer: bound on node h2", await ComposeAsync(worker, "bound", "up"));
        Assert.Equal("seed\nrun\n", await worker.RunAsync("cat", "bound/data/lines"));
        Assert.True(Directory.Exists(worker.PathOf("bound/missing")));
        await ComposeAsync(worker, "bound", "down");

        await WriteJobsAsync(Client, "bound");
        const string Up = "cd bound; swarmctl compose up";
        Assert.Contains($"it is bound from {Host.Home}/bound on node h2", await Client.ShellFailsAsync(Up));
        await ComposeAsync(Client, "bound", "down -v");
        Assert.Contains($"node h2 has other data in {Host.Home}/bound/data", await Client.ShellFailsAsync(Up));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task DownV_WithAnotherProjectName_DeletesThatProjectsVolumes()
    {
        await StartAsync();
        await Client.WriteAsync("names/compose.yaml", """
            services: {job: {image: tiny, command: touch /d/f, volumes: ["d:/d"]}}
            volumes: {d: {name: "${VOLUME:-names_d}"}}
            """);
        await ComposeAsync(Client, "names", "up");
        await ComposeAsync(Client, "names", "down");
        await Client.ShellAsync("cd names; VOLUME=other_d swarmctl compose -p other up");

        await ComposeAsync(Client, "names", "-p other down -v");

        Assert.Empty(await VolumesAsync("other"));
        Assert.Equal(["names_d"], await VolumesAsync("names"));
    }

    private static Task<string> ComposeAsync(Host host, string project, string line) =>
        host.ShellAsync($"cd {project}; swarmctl compose {line}");

    private static async Task WriteJobsAsync(Host host, string project)
    {
        await host.WriteAsync($"{project}/compose.yaml", Jobs);
        await host.WriteAsync($"{project}/data/lines", "seed\n");
        await host.WriteAsync($"{project}/run.sh", "#!/bin/sh\necho run >> /data/lines && touch /data/new\n");
        await host.ShellAsync($"cd {project}; chmod 755 run.sh; chmod 700 data; chown -R 1234 data");
    }

    private Task<string[]> RemountRunAsync(string option) =>
        Task.WhenAll(Hosts.Select(host => host.RunAsync("mount", "-o", $"remount,{option}", "/run")));

    private async Task<string[]> VolumesAsync(string project)
    {
        var lists = Hosts.Select(host => host.Engine.DockerAsync("volume", "ls", "-q", "-f", $"name={project}_"));
        return string.Concat(await Task.WhenAll(lists)).Lines();
    }
}
