using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>
/// A test on the <see cref="SharedLab"/>. It gives its objects unique names, and leaves every node ready and active.
/// </summary>
[Collection(typeof(SharedLabUsers))]
public abstract class SharedLabTest(SharedLab shared) : LabTest
{
    /// <summary>Takes the lab, or skips the test if this machine lacks root or a tool.</summary>
    protected Task StartAsync(params string[] tools) => UseAsync(SharedLab.Options, tools, shared.GetAsync);

    /// <summary>Runs swarmctl on the client. It must succeed.</summary>
    protected Task<string> CtlAsync(string line) => Client.ShellAsync($"swarmctl {line}");

    /// <summary>Creates a service on one host, and returns the id of its container once that runs.</summary>
    /// <param name="host">Where it runs.</param>
    /// <param name="name">The service's name.</param>
    /// <param name="arguments">More flags, the image, and the command.</param>
    protected async Task<string> RunOnAsync(Host host, string name, string arguments)
    {
        await CtlAsync($"service create --name {name} --constraint node.hostname=={host} {arguments}");
        await Swarm.UntilRunningAsync(name);
        return (await host.Engine.ContainersAsync(name)).Single();
    }

    /// <summary>The ids of a service's running tasks, in order.</summary>
    protected async Task<string[]> TaskIdsAsync(string service) =>
        [.. (await Swarm.RunningAsync(service)).Select(task => task.Id).Order(StringComparer.Ordinal)];

    /// <summary>Waits until the client gets this response.</summary>
    protected Task UntilServesAsync(string url, string body) =>
        Wait.UntilAsync($"{url} returns {body}", async () => (await Client.GetAsync(url)).Trim() == body);

    private protected override ValueTask ReleaseAsync(bool hasFailed) =>
        hasFailed ? shared.DisposeAsync() : ValueTask.CompletedTask;
}
