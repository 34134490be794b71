using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// A real server, packaged as for Docker Compose, keeps what it has acknowledged through a crash, a power cut, an
/// update and a drain. Its file names the variable RELEASE, and has nothing that is meant for a cluster.
/// </summary>
public abstract class ServerLifeTest : LabTest
{
    private const string Project = "broker";
    private const int RecoverySeconds = 300;

    private readonly List<string> _records = [];
    private int _release = 1;

    /// <summary>Returns once the server has acknowledged the record.</summary>
    protected abstract Task WriteAsync(string record);

    protected abstract Task<IEnumerable<string>> ReadAsync();

    protected Task<string> ComposeAsync(string line) =>
        Swarm.Contact.ShellAsync($"cd {Project}; RELEASE={_release} swarmctl compose {line}");

    /// <param name="image">The server's image.</param>
    /// <param name="file">The Compose file.</param>
    /// <param name="keys">Its services. The first one's node is drained.</param>
    protected async Task LiveAsync(LabImage image, string file, params string[] keys)
    {
        var services = keys.Select(key => $"{Project}_{key}").ToList();
        await StartAsync(new LabOptions { DiskMegabytes = 2048, Images = [image] });
        await Swarm.Contact.WriteAsync($"{Project}/compose.yaml", file);
        await ComposeAsync("up");

        // Engines do not flush an imported image.
        await Task.WhenAll(Hosts.Select(host => host.RunAsync("sync", "-f", "/var/lib")));
        await CheckAsync("start", services);

        var first = await ContainersAsync(services);
        await Task.WhenAll(services.Select(CrashAsync));
        await CheckAsync("crash", services);
        Assert.Equal(first, await ContainersAsync(services));

        await TestLab.PowerOffAsync(Hosts);
        await Task.WhenAll(Hosts.Select(host => host.PowerOnAsync()));
        await Swarm.UntilReadyAsync(Hosts);
        await CheckAsync("reboot", services);
        Assert.Equal(first, await ContainersAsync(services));

        _release++;
        await ComposeAsync("up");
        await CheckAsync("update", services);
        Assert.Empty(first.Intersect(await ContainersAsync(services)));

        var drained = await HostOfAsync(services[0]);
        await Swarm.CtlAsync("node", "drain", drained.Name, "--move-volumes");
        await CheckAsync("drain", services);
        Assert.NotEqual(drained, await HostOfAsync(services[0]));
    }

    private async Task CheckAsync(string phase, List<string> services)
    {
        foreach (var service in services)
        {
            var what = $"{service} is healthy after the {phase}";
            await Wait.UntilAsync(what, () => IsHealthyAsync(service), RecoverySeconds);
        }

        List<string> found = [];
        await Wait.UntilAsync($"the server answers after the {phase}", async () =>
        {
            found = [.. await ReadAsync()];
            return true;
        });
        Assert.Equal(_records.Order(StringComparer.Ordinal), found.Distinct().Order(StringComparer.Ordinal));

        await Wait.UntilAsync($"the server accepts a record after the {phase}", async () =>
        {
            await WriteAsync(phase);
            return true;
        });
        _records.Add(phase);
        TestContext.Current.TestOutputHelper?.WriteLine($"after the {phase}: [{string.Join(", ", found)}]");
    }

    private async Task<bool> IsHealthyAsync(string service)
    {
        if (await Swarm.RunningAsync(service) is not [var task])
        {
            return false;
        }

        var engine = (await Swarm.HostOfAsync(task)).Engine;
        const string format = "{{.State.Status}} {{.State.Health.Status}}";
        return await engine.InspectAsync(task.Status.Container.ContainerId, format) == "running healthy";
    }

    private async Task CrashAsync(string service)
    {
        var host = await HostOfAsync(service);
        var container = (await host.Engine.ContainersAsync(service)).Single();
        var process = await host.Engine.InspectAsync(container, "{{.State.Pid}}");
        await host.ShellAsync($"kill -KILL {process}");
        await Wait.UntilAsync(
            $"the engine notices the crash of {service}",
            async () => await host.Engine.InspectAsync(container, "{{.State.Pid}}") != process);
    }

    private async Task<Host> HostOfAsync(string service) =>
        await Swarm.HostOfAsync((await Swarm.UntilRunningAsync(service)).Single());

    private async Task<string[]> ContainersAsync(List<string> services)
    {
        var tasks = await Task.WhenAll(services.Select(service => Swarm.UntilRunningAsync(service)));
        return [.. tasks.Select(running => running.Single().Status.Container.ContainerId)];
    }
}
