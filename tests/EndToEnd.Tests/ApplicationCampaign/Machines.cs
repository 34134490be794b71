using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Reboots and replaces hosts as the manual says.</summary>
internal sealed class Machines(TestLab lab, Operator @operator, History history)
{
    public async Task RebootInOrderAsync()
    {
        foreach (var host in lab.Hosts)
        {
            history.Note($"reboot {host}");
            await host.ShutDownAsync();
            await host.PowerOnAsync();

            // The others may not have noticed that it was away.
            lab.Swarm.Contact = lab.Managers.Contains(host) ? host : lab.Swarm.Contact;
            await lab.Swarm.UntilReadyAsync(lab.Hosts);
        }
    }

    /// <summary>Returns when its node is DOWN.</summary>
    public async Task LoseAsync(Host host)
    {
        history.Note($"{host} is lost for good");
        await host.PowerOffAsync();
        await host.Disk.EraseAsync();
        lab.Swarm.Contact = lab.Hosts.First(other => other != host);
        await lab.Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
    }

    /// <summary>Begins or resumes a retirement, which stops before the leave, since the hosts have no ssh.</summary>
    /// <returns>True if it has come that far.</returns>
    public async Task<bool> TryEmptyAsync(Host host)
    {
        await @operator.RunAsync($"node retire {host} --ignore-dns");
        return @operator.Transcript[^1].Output.Contains("has yet to leave", StringComparison.Ordinal);
    }

    /// <summary>Erases the host once the swarm has said that it may leave.</summary>
    public async Task<bool> FinishRetirementAsync(Host host)
    {
        // Once it is demoted, it has no control socket.
        lab.Swarm.Contact = lab.Hosts.First(other => other != host);
        await lab.Swarm.UntilReadyAsync(lab.Hosts);
        if (!await history.ExpectAsync($"{host} may leave", () => TryEmptyAsync(host)))
        {
            return false;
        }

        await LoseAsync(host);
        return await history.ExpectAsync($"{host} is retired", () => @operator.RunAsync($"node retire {host}"));
    }

    /// <summary>The new machine has the name and the address of the lost one.</summary>
    public async Task ReplaceAsync(Host host)
    {
        if (!await RemoveAsync(host))
        {
            history.Violation($"the lost machine {host} cannot be removed");
        }

        await host.BootAsync();
        await host.Engine.StartAsync();
        foreach (var image in lab.Options.Images)
        {
            await host.Engine.ImportAsync(image);
        }

        // Docker does not sync an image, and the next step may cut the power.
        await host.RunAsync("sync", "--file-system", "/var/lib/docker");
        await lab.Swarm.JoinAsync(host, asManager: true);
        history.Note($"a new {host} has joined");
    }

    // The remedies of status may have done one step, or both.
    private async Task<bool> RemoveAsync(Host host)
    {
        var nodes = await @operator.QueryAsync<Node>("node ls");
        var node = nodes.SingleOrDefault(each => each.Description?.Hostname == host.Name);
        if (node is null)
        {
            return nodes.Count == lab.Hosts.Count - 1;
        }

        var isDemoted = node.Spec.DesiredRole == NodeRole.Worker || await @operator.RunAsync($"node demote {host}");
        return isDemoted && await @operator.RunAsync($"node rm {host}");
    }
}
