using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Derives the network daemon's configuration from the managers' state and the local tasks. Pure.</summary>
internal static class DaemonPlan
{
    public static DaemonConfig Of(NetworkState state, IReadOnlyCollection<LocalTask> tasks, RouterSelf self)
    {
        var records = DnsRecords.Of(state, tasks);
        var polled = StandaloneNameQueries.NodesToPoll(state, self.Number);
        var networks = LocalTask.NetworksOf(tasks).Where(n => !n.IsIngress).OrderBy(n => n.IsInternal).ThenBy(n => n.Name, StringComparer.Ordinal);
        return new DaemonConfig
        {
            MacvlanClients = self.IsMacvlan ? MacvlanClient.Of(tasks) : [],
            Networks =
            [
                .. networks.Select(n => new DaemonNetwork
                {
                    Id = n.Id,
                    Name = n.Name,
                    Gateways = n.Gateways.Split(' ').ToDictionary(g => $"{Subnet.TryParse(g)}", g => g.Split('/')[0]),
                    Mtu = n.MtuWithin(self.Mtu),
                    Names = records[n.Id].Names,
                    Pointers = records[n.Id].Pointers,
                    PolledNodes = [.. polled[n.Id].Select(node => n.IsEncrypted ? Mesh.EncryptedHop(node) : Mesh.Hop(node))],
                }),
            ],
        };
    }

    /// <summary>The part that is still true after a reboot: enough to start containers, without DNS records.</summary>
    public static DaemonConfig ForBoot(DaemonConfig config) =>
        new() { Networks = config.Networks.ConvertAll(n => new DaemonNetwork { Id = n.Id, Name = n.Name, Gateways = n.Gateways, Mtu = n.Mtu }) };
}
