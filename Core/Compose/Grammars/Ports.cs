using System.Globalization;
using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;
using Protocol = SwarmOrleans.Contracts.PortConfig.Types.Protocol;
using PublishMode = SwarmOrleans.Contracts.PortConfig.Types.PublishMode;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Published ports.</summary>
internal static class Ports
{
    /// <summary><c>name:port[/protocol][:nodeport[/protocol]]</c>: published on the task's node.</summary>
    public static PortConfig Named(string field, string text)
    {
        var parts = text.Split(':');
        if (parts.Length is < 2 or > 3 || parts[0].Length == 0)
        {
            throw new InvalidValueException(field, text, "is not of the form name:port[/protocol][:nodeport[/protocol]]");
        }

        var (target, protocol) = PortOf(field, parts[1]);
        var (published, _) = parts.Length == 3 ? PortOf(field, parts[2]) : (0, protocol);
        return new PortConfig { Name = parts[0], TargetPort = target, Protocol = protocol, PublishedPort = published, PublishMode = PublishMode.Host };
    }

    /// <summary>
    /// <c>[[address:]published:]target[/protocol]</c>, where ports may be ranges, or <c>published=80,target=8080,protocol=tcp,mode=ingress</c>. A range that is published for
    /// one target port gives the target all of the range.
    /// </summary>
    public static IReadOnlyList<PortConfig> Parse(string field, string text)
    {
        if (text.Contains('=', StringComparison.Ordinal))
        {
            return [ParseLong(field, text)];
        }

        var slash = text.IndexOf('/', StringComparison.Ordinal);
        var protocol = slash < 0 ? Protocol.Tcp : ProtocolOf(field, text[(slash + 1)..]);
        var parts = (slash < 0 ? text : text[..slash]).Split(':');
        var address = parts.Length > 2 ? HostAddress(field, string.Join(':', parts[..^2])) : "";
        var targets = Numbers(field, parts[^1]);
        var published = parts.Length > 1 && parts[^2] is not ("" or "0") ? Numbers(field, parts[^2]) : [.. targets.Select(_ => 0U)];
        if (targets.Count != published.Count && targets.Count != 1)
        {
            throw new InvalidValueException(field, text, "has ranges of different lengths");
        }

        return [.. published.Select((p, i) => new PortConfig { TargetPort = targets[targets.Count == 1 ? 0 : i], Protocol = protocol, PublishedPort = p, HostIp = address })];
    }

    /// <summary>The canonical form of the address that a port listens on; empty for all addresses.</summary>
    public static string HostAddress(string field, string text)
    {
        var bare = text is ['[', .. var inner, ']'] ? inner : text;
        if (bare is "" or "0.0.0.0")
        {
            return "";
        }

        // IPAddress also takes "127.1", octal numbers, scopes and ports.
        return bare.All(c => char.IsAsciiHexDigit(c) || c is '.' or ':') && IPAddress.TryParse(bare, out var address)
            && (address.AddressFamily == AddressFamily.InterNetworkV6 || address.ToString() == bare)
            ? address.ToString()
            : throw new InvalidValueException(field, text, "is not an IP address");
    }

    /// <summary>The host address and a colon, to put before a port number; empty for all addresses.</summary>
    public static string AddressPrefix(PortConfig port) =>
        port.HostIp.Length == 0 ? "" : port.HostIp.Contains(':', StringComparison.Ordinal) ? $"[{port.HostIp}]:" : $"{port.HostIp}:";

    /// <summary>How a port is shown: <c>name published -> target/protocol (mode)</c>, with <c>*</c> for a number that is chosen by the node.</summary>
    public static string Format(PortConfig port)
    {
        var name = port.Name.Length > 0 ? $"{port.Name} " : "";
        var published = port.PublishedPort == 0 ? "*" : port.PublishedPort.ToString(CultureInfo.InvariantCulture);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{name}{AddressPrefix(port)}{published} -> {port.TargetPort}/{port.Protocol.ToString().ToLowerInvariant()} ({port.PublishMode.ToString().ToLowerInvariant()})");
    }

    /// <summary>Several of them in one cell of a table.</summary>
    public static string Format(IEnumerable<PortConfig>? ports) => string.Join(", ", (ports ?? []).Select(Format));

    /// <summary>The ports of a service: those that it has, or those that its spec asks for while it has none.</summary>
    public static IReadOnlyList<PortConfig> Of(Service service) =>
        service.Endpoint is { Ports.Count: > 0 } endpoint ? endpoint.Ports : service.Spec.Endpoint?.Ports ?? (IReadOnlyList<PortConfig>)[];

    /// <summary>A range of ports, <c>30000-32767</c>.</summary>
    public static DynamicPorts Range(string field, string text)
    {
        var parts = text.Split('-');
        return parts.Length == 2
            ? new DynamicPorts { First = Number(field, parts[0]), Last = Number(field, parts[1]) }
            : throw new InvalidValueException(field, text, "is not of the form FIRST-LAST");
    }

    private static PortConfig ParseLong(string field, string text)
    {
        var port = new PortConfig();
        foreach (var (key, value) in KeyValues.Parse(field, CsvFields.Parse(field, text)))
        {
            switch (key)
            {
                case "name":
                    port.Name = value;
                    break;
                case "target":
                    port.TargetPort = Number(field, value);
                    break;
                case "published":
                    port.PublishedPort = Number(field, value);
                    break;
                case "host_ip" or "host-ip":
                    port.HostIp = HostAddress(field, value);
                    break;
                case "protocol":
                    port.Protocol = ProtocolOf(field, value);
                    break;
                case "mode":
                    port.PublishMode = value switch
                    {
                        "ingress" => PublishMode.Ingress,
                        "host" => PublishMode.Host,
                        _ => throw new InvalidValueException(field, value, "must be ingress or host"),
                    };
                    break;
                default:
                    throw new InvalidValueException(field, key, "is unknown; use name, target, published, protocol, mode, host_ip");
            }
        }

        return port.TargetPort > 0 ? port : throw new InvalidValueException(field, text, "has no target");
    }

    private static IReadOnlyList<uint> Numbers(string field, string text)
    {
        var dash = text.IndexOf('-', StringComparison.Ordinal);
        var first = Number(field, dash < 0 ? text : text[..dash]);
        var last = dash < 0 ? first : Number(field, text[(dash + 1)..]);
        return first > 0 && first <= last ? [.. Enumerable.Range((int)first, (int)(last - first) + 1).Select(n => (uint)n)]
            : throw new InvalidValueException(field, text, first == 0 ? "is not a port between 1 and 65535" : "is a descending port range");
    }

    private static (uint Port, Protocol Protocol) PortOf(string field, string text)
    {
        var parts = text.Split('/', 2);
        return (Number(field, parts[0]), parts.Length == 2 ? ProtocolOf(field, parts[1]) : Protocol.Tcp);
    }

    private static uint Number(string field, string text) => ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        ? number
        : throw new InvalidValueException(field, text, "is not a port");

    private static Protocol ProtocolOf(string field, string text) => text.ToLowerInvariant() switch
    {
        "tcp" => Protocol.Tcp,
        "udp" => Protocol.Udp,
        "sctp" => Protocol.Sctp,
        _ => throw new InvalidValueException(field, text, "must be tcp, udp or sctp"),
    };
}
