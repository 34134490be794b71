using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Output;

/// <summary>Formats values as the docker CLI does in lists, which scripts parse.</summary>
internal static class DockerText
{
    private const int IdLength = 12;
    private const int ErrorLength = 30;

    public static string ShortId(string id) => id.Length > IdLength ? id[..IdLength] : id;

    /// <summary>Drops the digest of a tagged image.</summary>
    public static string WithoutDigest(string image) =>
        ImageReference.TryParse(image) is { Tag: not null } tagged ? tagged.WithoutDigest : image;

    public static string Shorten(string error) => error.Length > ErrorLength ? $"{error[..(ErrorLength - 1)]}…" : error;

    /// <summary><c>Running</c>.</summary>
    public static string Of(TaskState state) => state.ToString();

    /// <summary><c>Running 2 minutes ago</c>.</summary>
    public static string WithAge(SwarmTaskStatus? status, DateTimeOffset now) =>
        $"{Of(status?.State ?? TaskState.New)} {Text.Age(now - (status?.Timestamp?.ToDateTimeOffset() ?? now)).ToLowerInvariant()} ago";

    /// <summary>Ports on the task's own node: <c>*:8080->80/tcp</c>.</summary>
    public static string TaskPorts(IEnumerable<PortConfig> ports) => string.Join(',', ports.Select(p => new PortRange(p).ToString()));

    /// <summary>Ports on all nodes, neighbours as one range: <c>*:8080-8082->80-82/tcp</c>.</summary>
    public static string PublishedPorts(IEnumerable<PortConfig> ports)
    {
        var ranges = new List<PortRange>();
        foreach (var port in ports.Where(p => p.PublishMode == PortConfig.Types.PublishMode.Ingress).OrderBy(p => p.Protocol).ThenBy(p => p.PublishedPort))
        {
            if (ranges.Count == 0 || !ranges[^1].TryAdd(port))
            {
                ranges.Add(new PortRange(port));
            }
        }

        return string.Join(", ", ranges);
    }

    private sealed class PortRange(PortConfig first)
    {
        private uint _published = first.PublishedPort;
        private uint _target = first.TargetPort;

        // Several ports lead to one, or each to one of its own.
        public bool TryAdd(PortConfig port)
        {
            if (port.Protocol != first.Protocol || port.HostIp != first.HostIp
                || port.PublishedPort - _published > 1 || port.TargetPort - _target > 1 || (_target != first.TargetPort && port.TargetPort <= _target))
            {
                return false;
            }

            (_published, _target) = (port.PublishedPort, port.TargetPort);
            return true;
        }

        public override string ToString() =>
            $"{(first.HostIp.Length == 0 ? "*:" : Ports.AddressPrefix(first))}{Format(first.PublishedPort, _published)}->{Format(first.TargetPort, _target)}/{first.Protocol.ToString().ToLowerInvariant()}";

        private static string Format(uint from, uint to) => to > from ? string.Create(CultureInfo.InvariantCulture, $"{from}-{to}") : from.ToString(CultureInfo.InvariantCulture);
    }
}
