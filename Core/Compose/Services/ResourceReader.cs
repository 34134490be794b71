using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads <c>deploy.resources</c>, falling back to <c>cpus</c>, <c>mem_limit</c>, <c>mem_reservation</c> and <c>pids_limit</c>.</summary>
internal static class ResourceReader
{
    public static ResourceRequirements Read(MapReader? resources, MapReader service)
    {
        var requirements = new ResourceRequirements();
        if (resources?.Map("limits") is { } limits)
        {
            requirements.Limits = Amounts(limits);
            limits.Has("pids");
            limits.End();
        }

        if (resources?.Map("reservations") is { } reservations)
        {
            requirements.Reservations = Amounts(reservations);
            requirements.Reservations.Generic.AddRange(reservations.List("generic_resources").Select(v => Generic(reservations, v)));
            reservations.Ignore("deploy.resources.reservations.", service.IsProject ? [] : ["devices"]);
            reservations.Has("devices");
            reservations.End();
        }

        var (cpus, memory, reserved) = (service.Parse("cpus", Quantities.NanoCpus), service.Parse("mem_limit", Sizes.Parse), service.Parse("mem_reservation", Sizes.Parse));
        if (cpus + memory > 0)
        {
            requirements.Limits ??= new Resources();
            requirements.Limits.NanoCpus = requirements.Limits.NanoCpus > 0 ? requirements.Limits.NanoCpus : cpus;
            requirements.Limits.MemoryBytes = requirements.Limits.MemoryBytes > 0 ? requirements.Limits.MemoryBytes : memory;
        }

        if (reserved > 0)
        {
            requirements.Reservations ??= new Resources();
            requirements.Reservations.MemoryBytes = requirements.Reservations.MemoryBytes > 0 ? requirements.Reservations.MemoryBytes : reserved;
        }

        // Stack files have always ignored these keys, so applying them would restart unchanged services.
        if (service.IsProject)
        {
            var limit = requirements.Limits?.MemoryBytes ?? 0;
            requirements.SwapBytes = service.Parse("memswap_limit", (field, text) => SwapOf(field, text, limit));
            requirements.MemorySwappiness = service.Parse("mem_swappiness", SwapValues.Swappiness);
        }

        return requirements;
    }

    /// <summary>How many processes a container may have; 0 for no limit.</summary>
    public static long Processes(MapReader? resources, MapReader service)
    {
        var own = service.Parse("pids_limit", Quantities.Signed);
        return (long?)resources?.Map("limits")?.Whole("pids") ?? Math.Max(0, own);
    }

    // Compose counts memory and swap together, and a spec only the swap.
    private static long? SwapOf(string field, string text, long memory) => SwapValues.Size(field, text) switch
    {
        0 => null,
        SwapValues.Unlimited => memory > 0 ? SwapValues.Unlimited : null,
        var total when memory > 0 && total >= memory => total - memory,
        _ => throw new InvalidValueException(
            field, text, "is memory plus swap, so it needs a memory limit (mem_limit) that is not larger"),
    };

    private static Resources Amounts(MapReader map) => new() { NanoCpus = map.Parse("cpus", Quantities.NanoCpus), MemoryBytes = map.Parse("memory", Sizes.Parse) };

    private static GenericResource Generic(MapReader reservations, StackValue value)
    {
        var resource = reservations.MapOf("generic_resources", value);
        var spec = resource.Map("discrete_resource_spec") ?? throw new StackFileException(value.Location, "generic_resources: a discrete_resource_spec is required");
        var discrete = new DiscreteGenericResource { Kind = spec.Text("kind") ?? "", Value = (long)(spec.Whole("value") ?? 0) };
        spec.End();
        resource.End();
        return new GenericResource { DiscreteResourceSpec = discrete };
    }
}
