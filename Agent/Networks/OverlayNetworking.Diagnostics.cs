using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <content>The overlay checks of <c>swarmctl doctor</c>.</content>
public sealed partial class OverlayNetworking
{
    private string _daemonProblem = "";

    /// <summary>Checks connectivity to other nodes' routers, and DNS and a peer from inside running tasks.</summary>
    /// <param name="report">Receives the results.</param>
    /// <param name="seed">The same on all nodes; it decides which nodes probe each other.</param>
    /// <param name="cancellationToken">Cancels the checks.</param>
    internal async Task DiagnoseAsync(NodeExamination report, ulong seed, CancellationToken cancellationToken)
    {
        report.OverlayProblem = Array.Find([_hostProblem, Volatile.Read(ref _last).Failure, _daemonProblem], (string p) => p.Length > 0) ?? "";
        if (_router.Peers is not { } peers || _router.Applied?.Self is not { } self)
        {
            return;
        }

        var others = _state.Read((state, _) => state.Nodes.Values.Where(n => !n.IsDown && n.Id != _options.NodeId).ToDictionary(n => n.Number));
        var links = Neighbours.Of(self.Number, others.Keys, seed).ToDictionary(n => n, n => new Way { NodeId = others[n].Id, Addr = $"{others[n].Address}:{others[n].Port}" });
        var checks = _state.Read((state, tasks) => TaskProbe.Choose(state, tasks, _processes.ToArray().ToDictionary(), seed)).ConvertAll(probe => probe.RunAsync(Time));
        await Task.WhenAll(links.Select(link => peers.Links.MeasureAsync(link.Key, self.Mtu, link.Value, cancellationToken)));
        (report.CarriesNetworks, report.UsesMacvlan) = (true, self.IsMacvlan);
        report.Links.AddRange(links.Values);
        report.LacksOutboundNat = !self.IsMacvlan && await OutboundNat.IsMissingAsync(_shell, cancellationToken);

        // A task that has ended meanwhile proves nothing.
        report.TaskChecks.AddRange((await Task.WhenAll(checks)).Where(check => HasTask(check.TaskId)));
    }
}
