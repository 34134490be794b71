using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose port</c>.</summary>
internal sealed class ComposePortCommand(GlobalOptions globals, ProjectInput input)
{
    private readonly Argument<string> _service = new("SERVICE");
    private readonly Argument<string> _port = new("PRIVATE_PORT");
    private readonly Option<uint?> _index = new("--index") { Description = "slot of the replica" };
    private readonly Option<string> _protocol = new("--protocol")
    {
        Description = "tcp, udp or sctp",
        DefaultValueFactory = _ => "tcp",
    };

    public Command Create()
    {
        var command = new Command("port", "Print the address at which a container's port is published")
        {
            _service, _port, _index, _protocol,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static string NameOf(PortConfig port) => $"{port.TargetPort}/{port.Protocol}".ToLowerInvariant();

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var wanted = ReadPort(result);
        var (key, replica, _) = await new ServiceKeys(globals, input, result)
            .FindAsync(result.GetValue(_service)!, cancellationToken);
        var slot = result.GetValue(_index) ?? (uint.TryParse(replica, out var named) ? named : 0);
        var project = await DeployedProject.ReadAsync(globals, input, result, [key], cancellationToken);
        var state = project.Select([key]).SingleOrDefault();
        var task = state?.OnNodes.Where(t => ContainerRow.IsUp(t) && (slot == 0 || t.Slot == slot)).MinBy(t => t.Slot);
        if (task is null)
        {
            throw new CommandException($"service {key} is not running{(slot == 0 ? "" : $" replica {slot}")}");
        }

        var ports = ContainerFacts.PortsOf(state!.Service, task).ToList();
        if (ports.Find(port => NameOf(port) == wanted) is not { } found)
        {
            var others = string.Join(", ", ports.Select(NameOf).Distinct().DefaultIfEmpty("none"));
            throw new CommandException($"service {key} does not publish port {wanted}; it publishes {others}");
        }

        var address = found.HostIp.Length > 0 ? found.HostIp : "0.0.0.0";
        globals.WriteResult(result, found, $"{address}:{found.PublishedPort}");
    }

    private string ReadPort(ParseResult result)
    {
        var text = result.GetValue(_port)!;
        if (!ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number == 0)
        {
            throw new InvalidValueException(_port.Name, text, "must be a number from 1 to 65535");
        }

        var protocol = result.GetValue(_protocol)!.ToLowerInvariant();
        if (protocol is not ("tcp" or "udp" or "sctp"))
        {
            throw new InvalidValueException(_protocol.Name, protocol, "must be tcp, udp or sctp");
        }

        return $"{number}/{protocol}";
    }
}
