using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Ageing;

/// <summary>A long-running process of a host.</summary>
/// <param name="Name">For messages.</param>
/// <param name="Pattern">Matches the start of its command line.</param>
internal sealed record Daemon(string Name, string Pattern)
{
    public static Daemon Swarmd { get; } = new("swarmd", "swarmd --state-dir");

    public static Daemon Proxy { get; } = new("proxy", "swarmd ingress-proxy");

    public static Daemon Network { get; } = new("network daemon", "swarmd network-daemon");

    public static Daemon Engine { get; } = new("engine", "dockerd");

    public static IReadOnlyList<Daemon> All { get; } = [Swarmd, Proxy, Network, Engine];

    /// <summary>A command that prints its process ID.</summary>
    public string Find => $"pgrep -of '^[^ ]*{Pattern}'";

    public async Task RestartAsync(Host host)
    {
        if (this == Swarmd)
        {
            await host.Swarmd.RestartAsync();
        }
        else if (this == Engine)
        {
            await host.Engine.RestartAsync();
        }
        else
        {
            var id = await host.ShellAsync(Find);
            await host.ShellAsync($"kill -KILL {id}");
            await Wait.UntilAsync($"{host} has a new {Name}", async () => await host.ShellAsync(Find) != id);
        }
    }
}
