using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>The overlay checks of <c>swarmctl doctor</c>.</content>
public sealed partial class OverlayNetworking
{
    private readonly OutboundNat _outboundNat = new();
    private string _daemonProblem = "";

    /// <summary>Checks connectivity to other nodes' routers, and DNS and a peer from inside running tasks.</summary>
    /// <param name="report">Receives the results.</param>
    /// <param name="seed">The same on all nodes; it decides which nodes probe each other.</param>
    /// <param name="cancellationToken">Cancels the checks.</param>
    internal async Task DiagnoseAsync(NodeExamination report, ulong seed, CancellationToken cancellationToken)
    {
        report.OverlayProblem = Array.Find([_hostProblem, Volatile.Read(ref _last).Failure, _daemonProblem], (string p) => p.Length > 0) ?? "";
        if (_router.Peers is null || _router.Applied?.Self is not { } self)
        {
            return;
        }

        var checks = _state.Read((state, tasks) => TaskProbe.Choose(state, tasks, _processes.ToArray().ToDictionary(), seed)).ConvertAll(probe => probe.RunAsync(Time));
        report.Links.AddRange(await MeasureLinksAsync(self, seed, cancellationToken));
        report.CarriesNetworks = true;
        report.LacksOutboundNat = await LacksOutboundNatAsync(self, cancellationToken);

        // A task that has ended meanwhile proves nothing.
        report.TaskChecks.AddRange((await Task.WhenAll(checks)).Where(check => HasTask(check.TaskId)));
    }

    private async Task<bool> LacksOutboundNatAsync(RouterSelf self, CancellationToken cancellationToken)
    {
        uint? firewall = null;
        try
        {
            firewall = await RouterProbe.ReadVersionAsync(self);
        }
        catch (IOException)
        {
            // The rules are listed then.
        }

        return await _outboundNat.IsMissingAsync(_shell, firewall, cancellationToken);
    }

    // The suspected links, and a sample of the others.
    private async Task<Way[]> MeasureLinksAsync(
        RouterSelf self, ulong seed, CancellationToken cancellationToken)
    {
        var others = _state.Read((state, _) =>
            state.Nodes.Values.Where(n => !n.IsDown && n.Id != _options.NodeId).ToDictionary(n => n.Number));
        var suspected = _monitor.ListSuspected().FindAll(link => others.ContainsKey(link.Number));
        var sample = Neighbours.Of(self.Number, others.Keys, seed)
            .Select(number => PeerLink.To(others[number], isEncrypted: false));
        using var router = NetworkNamespace.Open(HostNames.RouterPath);
        using var echoes = new LinkProbe(new EchoPeerSocket(router), Time);
        return await Task.WhenAll(suspected.Take(Neighbours.Max).Union(sample).Select(MeasureAsync));

        async Task<Way> MeasureAsync(PeerLink link)
        {
            var isTunnel = link.IsEncrypted || self.SendsEncrypted;
            var path = new Way { NodeId = link.NodeId, Addr = link.Endpoint, IsEncrypted = isTunnel };
            var mtu = isTunnel ? self.TunnelMtu : self.Mtu;
            await echoes.MeasureAsync(link.Hop, mtu, path, cancellationToken);
            if (path.Problem.Length > 0 && _paths?.StateOf(link.Number, isTunnel)?.Explain() is { } why)
            {
                path.PathCause = why.Cause;
                path.PathRemedy = why.Remedy;
            }

            return path;
        }
    }
}
