using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>What the machines of a simulated swarm are like, and what its managers know from the beginning.</summary>
internal static class SimMachines
{
    /// <summary>A generic resource that every other worker has two of.</summary>
    public const string Gpu = "gpu";

    /// <summary>Label of nodes: half of them are in zone a, the others in zone b.</summary>
    public const string Zone = "zone";

    /// <summary>Ids of the secrets, which are their names too.</summary>
    public static IReadOnlyList<string> Secrets { get; } = ["secret-1", "secret-2", "secret-3"];

    public static NodeDescription Describe(string nodeId, int number)
    {
        var resources = new Resources { NanoCpus = 16_000_000_000, MemoryBytes = 16L << 30 };
        if (number % 2 == 0)
        {
            resources.Generic.Add(new GenericResource { DiscreteResourceSpec = new DiscreteGenericResource { Kind = Gpu, Value = 2 } });
        }

        return new NodeDescription
        {
            Hostname = nodeId,
            Platform = new Platform { Os = "linux", Architecture = "x86_64" },
            Resources = resources,
            HostAccess = number % 2 == 0 ? new HostAccessOffer { Privileged = true } : null,
            Engine = new EngineDescription { EngineVersion = "1" },
        };
    }

    /// <summary>The machine's agent carries networks that span nodes.</summary>
    public static NodeDescription DescribeWithNetworks(string nodeId, int number)
    {
        var description = Describe(nodeId, number);
        description.Engine.Plugins.Add(new PluginDescription { Type = "Network", Name = "overlay" });
        description.NetworkOffer = new NetworkOffer { Address = $"10.9.0.{number}", Port = 4789 };
        return description;
    }

    public static NodeSpec SpecOf(NodeRole role, int number) => new()
    {
        Annotations = new Annotations { Labels = { [Zone] = number % 4 < 2 ? "a" : "b" } },
        DesiredRole = role,
        Membership = NodeSpec.Types.Membership.Accepted,
        Availability = NodeSpec.Types.Availability.Active,
    };
}
