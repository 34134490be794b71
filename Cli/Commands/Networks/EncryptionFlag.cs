using System.CommandLine;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Commands.Networks;

/// <summary><c>cluster update --encrypt-networks</c>.</summary>
internal sealed class EncryptionFlag
{
    private const int MaxNamed = 10;

    private readonly Option<bool?> _encrypts = new("--encrypt-networks")
    {
        Description = "encrypt every new overlay network; =false to disable",
    };

    public void AddTo(Command command) => command.Add(_encrypts);

    public async Task ApplyAsync(
        ParseResult result,
        ClusterSpec spec,
        ControlClient client,
        TextWriter warnings,
        CancellationToken cancellationToken)
    {
        spec.EncryptNetworks = result.GetValue(_encrypts) ?? spec.EncryptNetworks;
        if (result.GetValue(_encrypts) != true)
        {
            return;
        }

        var networks = await client.ListNetworksAsync(new ListNetworksRequest(), cancellationToken: cancellationToken);
        var plain = networks.Networks.Select(network => network.Spec).Where(IsUnencryptedOverlay);
        Warn(warnings, "these existing networks stay unencrypted", plain.Select(network => network.Annotations.Name));

        var nodes = await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken);
        var unable = nodes.Nodes.Where(node => node.Description?.NetworkOffer?.EncryptionKey.IsEmpty == true);
        Warn(warnings, "these nodes lack WireGuard, and get no tasks on new networks", unable.Select(Lookup.NameOf));
    }

    private static bool IsUnencryptedOverlay(NetworkSpec network)
    {
        var isOverlay = network.DriverConfig?.Name is null or "" or "overlay";
        return isOverlay && !network.Ingress && network.DriverConfig?.Options.ContainsKey("encrypted") != true;
    }

    private static void Warn(TextWriter warnings, string text, IEnumerable<string> names)
    {
        var all = names.Order(StringComparer.Ordinal).ToList();
        if (all.Count > 0)
        {
            var more = all.Count > MaxNamed ? $" and {all.Count - MaxNamed} more" : "";
            warnings.WriteLine($"Warning: {text}: {string.Join(", ", all.Take(MaxNamed))}{more}");
        }
    }
}
