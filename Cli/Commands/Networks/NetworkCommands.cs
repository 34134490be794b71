using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Commands.Secrets;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Networks;

/// <summary><c>swarmctl network</c>.</summary>
internal static class NetworkCommands
{
    public static Command Create(GlobalOptions globals) => new("network", "Manage networks")
    {
        List(globals), CreateNetwork(globals), Inspect(globals), Remove(globals),
    };

    private static Command List(GlobalOptions globals) => ListCommand.Create<Network>(
        globals,
        "networks",
        new TextTable("ID", "Name", "Driver"),
        async (result, cancellationToken) =>
        {
            var all = await globals.Client(result).ListNetworksAsync(new ListNetworksRequest(), cancellationToken: cancellationToken);
            return all.Networks.OrderBy(n => n.Spec.Annotations.Name, StringComparer.Ordinal);
        },
        n => n.Id,
        n => [n.Id, n.Spec.Annotations.Name, DriverOf(n)]);

    private static Command CreateNetwork(GlobalOptions globals)
    {
        var name = new Argument<string?>("NAME") { Arity = ArgumentArity.ZeroOrOne };
        var named = new Option<string?>("--name") { Description = "network name (alternative to the argument)" };
        var driver = new Option<string?>("--driver", "-d") { Description = "network driver; overlay by default" };
        var addresses = new Option<string?>("--ipam-driver") { Description = "IP address management (IPAM) driver" };
        var subnets = new Option<string[]>("--subnet") { Description = "subnet in CIDR format, such as 10.1.0.0/16" };
        var gateways = new Option<string[]>("--gateway") { Description = "gateway of the corresponding --subnet" };
        var ranges = new Option<string[]>("--ip-range") { Description = "range to allocate addresses from, within the corresponding --subnet" };
        var options = new Option<string[]>("--opts", "--opt", "-o") { Description = "driver option, key or key=value" };
        var labels = Payloads.LabelOption();
        var isInternal = new Option<bool>("--internal") { Description = "restrict external access to the network" };
        var isAttachable = new Option<bool>("--attachable") { Description = "allow standalone containers to attach" };
        var isIngress = new Option<bool>("--ingress") { Description = "create the ingress network for the routing mesh" };
        var hasIpv6 = new Option<bool>("--ipv6") { Description = "enable IPv6" };
        var configFrom = new Option<string?>("--config-from")
        {
            Description = "for a node-local driver, the config-only network on each engine that has the settings",
        };
        var command = new Command("create", "Create a network")
        {
            name, named, driver, addresses, subnets, gateways, ranges, options, labels, isInternal, isAttachable, isIngress, hasIpv6,
            configFrom,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            if (result.GetValue(name) is null == result.GetValue(named) is null)
            {
                throw new CommandException("specify exactly one network name, as the argument or with --name");
            }

            var spec = new NetworkSpec
            {
                Annotations = Payloads.Annotations((result.GetValue(name) ?? result.GetValue(named))!, result.GetValue(labels) ?? []),
                Internal = result.GetValue(isInternal),
                Attachable = result.GetValue(isAttachable),
                Ingress = result.GetValue(isIngress),
                Ipv6Enabled = result.GetValue(hasIpv6),
                DriverConfig = DriverOf(result.GetValue(driver), result.GetValue(options) ?? []),
                Ipam = AddressesOf(
                    result.GetValue(addresses), result.GetValue(subnets) ?? [], result.GetValue(ranges) ?? [], result.GetValue(gateways) ?? []),
            };
            var isNodeLocal = spec.DriverConfig is { Name: not ("overlay" or "") };
            if (result.GetValue(configFrom) is { } configuration)
            {
                spec.Network = isNodeLocal
                    ? configuration
                    : throw new CommandException("--config-from: needs a node-local --driver, such as macvlan");
            }

            var request = new CreateNetworkRequest { Spec = spec };
            var created = (await globals.Client(result).CreateNetworkAsync(request, cancellationToken: cancellationToken)).Network;
            if (isNodeLocal)
            {
                WarnOfIgnoredSettings(spec, globals.Error);
            }

            globals.WriteResult(result, created, created.Id);
        });
        return command;
    }

    private static void WarnOfIgnoredSettings(NetworkSpec nodeLocal, TextWriter error)
    {
        if (nodeLocal.Ipam is not null || nodeLocal.DriverConfig.Options.Count > 0)
        {
            error.WriteLine(
                $"Warning: nodes ignore the options and addresses of a {nodeLocal.DriverConfig.Name} network; " +
                "put them in a config-only network on each engine, and name it with --config-from");
        }

        if (nodeLocal.Ipv6Enabled && nodeLocal.Network.Length > 0)
        {
            error.WriteLine("Warning: nodes ignore --ipv6 beside --config-from; set it on the config-only network");
        }
    }

    private static Driver? DriverOf(string? name, string[] options)
    {
        if (name is null && options.Length == 0)
        {
            return null;
        }

        var driver = new Driver { Name = name ?? "overlay" };
        foreach (var (key, value) in KeyValues.ParseLabels("--opts", options))
        {
            driver.Options[key] = value;
        }

        return driver;
    }

    private static IPAMOptions? AddressesOf(string? driver, string[] subnets, string[] ranges, string[] gateways)
    {
        if (driver is null && subnets.Length + ranges.Length + gateways.Length == 0)
        {
            return null;
        }

        if (ranges.Length > subnets.Length || gateways.Length > subnets.Length)
        {
            throw new CommandException("--ip-range and --gateway: each must have its --subnet");
        }

        var options = new IPAMOptions { Driver = driver is null ? null : new Driver { Name = driver } };
        for (var i = 0; i < subnets.Length; i++)
        {
            options.Configs.Add(new IPAMConfig
            {
                Family = subnets[i].Contains(':', StringComparison.Ordinal) ? IPAMConfig.Types.AddressFamily.Ipv6 : IPAMConfig.Types.AddressFamily.Ipv4,
                Subnet = subnets[i],
                Range = ranges.ElementAtOrDefault(i) ?? "",
                Gateway = gateways.ElementAtOrDefault(i) ?? "",
            });
        }

        return options;
    }

    private static Command Inspect(GlobalOptions globals)
    {
        var verbose = new Option<bool>("--verbose", "-v") { Description = "also show its peers, services and tasks" };
        var command = BatchCommand.Command(globals, "inspect", "Show details of networks", "NETWORK", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var found = await Lookup.NetworkAsync(client, name, cancellationToken);
            var request = new GetNetworkRequest { NetworkId = found.Id, Appdata = Any.Pack(new AddressUsage()) };
            var network = (await client.GetNetworkAsync(request, cancellationToken: cancellationToken)).Network;
            if (globals.IsJson(result))
            {
                globals.WriteJson(network);
                return;
            }

            Write(globals.Output, network);
            if (result.GetValue(verbose))
            {
                await WriteMembersAsync(globals.Output, client, network, cancellationToken);
            }
        });
        command.Add(verbose);
        return command;
    }

    private static async Task WriteMembersAsync(
        TextWriter output, Contracts.Control.ControlClient client, Network network, CancellationToken cancellationToken)
    {
        var options = new Grpc.Core.CallOptions(cancellationToken: cancellationToken);
        var nodes = (await client.ListNodesAsync(new(), options)).Nodes;
        var names = nodes.ToDictionary(node => node.Id, Lookup.NameOf);
        var members = new NetworkMembers(network, nodes, (await client.ListTasksAsync(new(), options)).Tasks);
        var summary = new Summary();
        foreach (var peer in members.Peers)
        {
            summary.Add($"Peer {Lookup.NameOf(peer)}", NetworkMembers.AddressOf(peer));
        }

        var tasks = members.Tasks.ToLookup(task => task.ServiceId);
        var services = (await client.ListServicesAsync(new(), options)).Services.Where(s => tasks.Contains(s.Id));
        foreach (var service in services.OrderBy(s => s.Spec.Annotations.Name, StringComparer.Ordinal))
        {
            summary.Head($"Service {service.Spec.Annotations.Name}").Add("  VIP", members.AddressOf(service));
            foreach (var task in tasks[service.Id])
            {
                var node = names.GetValueOrDefault(task.NodeId, task.NodeId);
                summary.Add($"  {TaskNames.Of(task, node)}", $"{members.AddressOf(task)} on {node}");
            }
        }

        summary.WriteTo(output);
    }

    private static void Write(TextWriter output, Network network)
    {
        var spec = network.Spec;
        var summary = Payloads.Describe(network.Id, spec.Annotations, network.Meta).Add("Driver", DriverOf(network))
            .Add("Ingress", spec.Ingress ? "yes" : "").Add("Internal", spec.Internal ? "yes" : "").Add("Attachable", spec.Attachable ? "yes" : "")
            .Add("IPv6", spec.Ipv6Enabled ? "yes" : "").Add("Waits for", network.WaitsFor);
        if ((network.DriverState ?? spec.DriverConfig) is { } driver)
        {
            summary.AddPairs("Option ", driver.Options);
        }

        var usage = network.Extra?.Is(AddressUsage.Descriptor) == true ? network.Extra.Unpack<AddressUsage>().Subnets : [];
        foreach (var config in (network.Ipam ?? spec.Ipam)?.Configs ?? [])
        {
            var used = usage.FirstOrDefault(u => u.Subnet == config.Subnet);
            summary.Head("IPAM").Add("  Subnet", config.Subnet).Add("  Range", config.Range).Add("  Gateway", config.Gateway)
                .Add("  In use", used is null ? "" : $"{used.InUse} of {used.Capacity}");
        }

        summary.WriteTo(output);
    }

    private static string DriverOf(Network network) => (network.DriverState ?? network.Spec.DriverConfig)?.Name ?? "overlay";

    private static Command Remove(GlobalOptions globals)
    {
        var command = BatchCommand.Command(globals, "remove", "Remove unused networks", "NETWORK", async (result, name, cancellationToken) =>
        {
            var client = globals.Client(result);
            var network = await Lookup.NetworkAsync(client, name, cancellationToken);
            await client.RemoveNetworkAsync(new RemoveNetworkRequest { NetworkId = network.Id }, cancellationToken: cancellationToken);
            globals.Output.WriteLine(network.Id);
        });
        command.Aliases.Add("rm");
        return command;
    }
}
