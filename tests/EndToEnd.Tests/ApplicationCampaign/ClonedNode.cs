using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>A copy of a host's node, which runs on the client and its engine.</summary>
internal sealed class ClonedNode(TestLab lab, History history)
{
    private const string Refusal = "is refused as a clone";

    /// <summary>Returns when the clone knows that it is one.</summary>
    public async Task StartAsync(Host original)
    {
        var clone = lab.Client.Swarmd;
        var logged = clone.Process.Log.Length;
        await clone.CopyStateAsync(original);
        await clone.StartAsync();
        await history.ExpectAsync(
            $"the clone of {original} is refused",
            () => Task.FromResult(clone.Process.Log[logged..].Contains(Refusal, StringComparison.Ordinal)));
        await history.ExpectAsync($"{original} keeps its node and its place among the managers", async () =>
        {
            var nodes = (await original.Swarmd.Control.ListNodesAsync(new(), Swarm.Deadline)).Nodes;
            return nodes.Any(node => node.Status.Addr == original.Address
                && node.ManagerStatus?.Addr == original.Swarmd.Address
                && node.Status.DuplicateIdentity?.Addr == lab.Client.Address);
        });
    }

    /// <summary>Does what the clone's log says.</summary>
    public async Task RemoveAsync()
    {
        var tasks = await lab.Client.Engine.DockerAsync("ps", "--quiet", "--filter", "label=com.docker.swarm.task.id");
        if (tasks.Length > 0)
        {
            history.Violation($"the clone runs containers: {tasks}");
        }

        await lab.Client.Swarmd.Process.StopAsync();
        await lab.Client.RunAsync("swarmd", "leave", "--force", "--state-dir", Swarmd.StateDirectory);
    }
}
