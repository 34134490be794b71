using System.Buffers.Binary;
using System.Security.Cryptography;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using PublishMode = SwarmOrleans.Contracts.PortConfig.Types.PublishMode;

namespace SwarmOrleans.Control.Networks;

/// <summary>An old task listens on the target of its own spec, whatever the service has now. Pure.</summary>
public static class EarlierPorts
{
    /// <summary>Equal for equal specs, on every manager; 0 without a port.</summary>
    public static ulong KeyOf(EndpointSpec? spec) => spec is { Ports.Count: > 0 }
        ? BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(spec.ToByteArray()))
        : 0;

    /// <summary>For each earlier spec that differs, the ports that are still published, with its targets.</summary>
    public static IReadOnlyList<FormerPorts> Of(StoreView view, Service service)
    {
        if (service.Endpoint is not { Ports.Count: > 0 } current)
        {
            return [];
        }

        var specs = SpecFacts.EarlierSpecs(view, service).Select(spec => spec.Endpoint).OfType<EndpointSpec>();
        var found = new List<FormerPorts>();
        foreach (var earlier in specs.Where(spec => !spec.Equals(current.Spec)).Distinct())
        {
            var ports = WithTargetsOf(earlier, current.Ports);
            if (ports.Except(current.Ports).Any())
            {
                found.Add(new FormerPorts { Key = KeyOf(earlier), Ports = { ports } });
            }
        }

        return found;
    }

    // The numbers and host addresses are the present ones, so that nothing stays open that the user has closed.
    private static List<PortConfig> WithTargetsOf(EndpointSpec earlier, IEnumerable<PortConfig> current)
    {
        var targets = earlier.Ports.Where(port => port.PublishMode == PublishMode.Ingress)
            .ToLookup(port => (port.Protocol, port.PublishedPort), port => port.TargetPort);
        var ports = new List<PortConfig>();
        foreach (var port in current.Where(port => port.PublishedPort > 0))
        {
            var own = targets[(port.Protocol, port.PublishedPort)];
            if (port.PublishMode == PublishMode.Ingress || own.Any())
            {
                var kept = port.Clone();
                kept.TargetPort = own.FirstOrDefault(port.TargetPort);
                kept.PublishMode = PublishMode.Ingress;
                ports.Add(kept);
            }
        }

        return ports;
    }
}
