using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>
/// Two managers lose their power, and the third is forced to go on alone, as the manual says. Then both return at
/// once, with enough votes for the old group. They must join the survivor instead, and bring their data.
/// </summary>
internal sealed class LostQuorum(TestLab lab, Host survivor, Operator @operator, History history)
{
    public async Task RunAsync()
    {
        var lost = lab.Managers.Except([survivor]).ToList();
        var names = string.Join(' ', lost);
        lab.Swarm.Contact = survivor;
        history.Note($"{names} lose their power");
        await TestLab.PowerOffAsync(lost);
        await history.ExpectAsync("status reports the lost quorum", async () =>
            (await lab.Swarm.TryCtlAsync("status")).StandardOutput.Contains("quorum", StringComparison.Ordinal));

        history.Note($"{survivor} starts with --force-new-cluster");
        await survivor.Swarmd.Process.StopAsync();
        await survivor.Swarmd.StartAsync("--force-new-cluster");
        await lab.Swarm.UntilReadyAsync(survivor);
        await history.ExpectAsync($"{names} are demoted", () => @operator.RunAsync($"node demote {names}"));
        foreach (var host in lost)
        {
            await lab.Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
        }

        history.Note($"{names} return");
        await Task.WhenAll(lost.Select(host => host.PowerOnAsync()));
        await lab.Swarm.UntilReadyAsync(lab.Hosts);
        await history.ExpectAsync($"{names} are promoted", () => @operator.RunAsync($"node promote {names}"));
        await history.ExpectAsync("one group has all three managers", HaveOneGroupAsync);
    }

    private async Task<bool> HaveOneGroupAsync()
    {
        HashSet<string> leaders = [];
        foreach (var host in lab.Managers)
        {
            lab.Swarm.Contact = host;
            var managers = (await lab.Swarm.NodesAsync()).Where(IsReachable).ToList();
            if (managers.Count != lab.Managers.Count)
            {
                throw new LabException($"{host} lists {managers.Count} reachable managers");
            }

            leaders.Add(managers.Find(node => node.ManagerStatus.Leader)?.Id ?? $"none for {host}");
        }

        return leaders.Count == 1;
    }

    private static bool IsReachable(Node node) =>
        node.ManagerStatus?.Reachability == RaftMemberStatus.Types.Reachability.Reachable;
}
