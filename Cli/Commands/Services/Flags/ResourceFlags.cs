using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary>Flags for resource limits and reservations.</summary>
internal static class ResourceFlags
{
    public static void AddTo(SpecFlags flags)
    {
        flags.Text("--cpu-limit --limit-cpu", "CPU limit per task", (s, f, v) => Limits(s).NanoCpus = Quantities.NanoCpus(f, v));
        flags.Text("--cpu-reservation --reserve-cpu", "CPUs reserved per task", (s, f, v) => Reservations(s).NanoCpus = Quantities.NanoCpus(f, v));
        flags.Text("--memory-limit --limit-memory", "memory limit per task", SetMemory);
        flags.Text(
            "--memory-swap",
            "swap per task, in addition to its memory limit; -1 for unlimited, or default",
            (s, f, v) => Requirements(s).SwapBytes = v == "default" ? null : SwapValues.Size(f, v));
        flags.Text(
            "--memory-swappiness",
            "swappiness from 0 to 100; -1 for the node's",
            (s, f, v) => Requirements(s).MemorySwappiness = SwapValues.Swappiness(f, v));
        flags.Text("--memory-reservation --reserve-memory", "memory reserved per task", (s, f, v) => Reservations(s).MemoryBytes = Sizes.Parse(f, v));
        flags.List(
            "--generic-resources --generic-resource",
            "generic resource reservation, kind=number[,…]",
            s => Reservations(s).Generic,
            Generic,
            KindOf,
            (g, kind) => KindOf(g) == KeyValues.Split(kind).Key);
    }

    private static void SetMemory(ServiceSpec spec, string field, string text)
    {
        Limits(spec).MemoryBytes = Sizes.Parse(field, text);
        if (Limits(spec).MemoryBytes == 0)
        {
            Requirements(spec).SwapBytes = null;
        }
    }

    private static ResourceRequirements Requirements(ServiceSpec spec) => spec.Task.Resources ??= new();

    private static Resources Limits(ServiceSpec spec) => Requirements(spec).Limits ??= new Resources();

    private static Resources Reservations(ServiceSpec spec) => Requirements(spec).Reservations ??= new Resources();

    private static string KindOf(GenericResource resource) => resource.DiscreteResourceSpec?.Kind ?? resource.NamedResourceSpec?.Kind ?? "";

    private static IEnumerable<GenericResource> Generic(string field, string text) => KeyValues.Parse(field, text.Split(',')).Select(r => new GenericResource
    {
        DiscreteResourceSpec = new DiscreteGenericResource { Kind = r.Key, Value = Quantities.Signed(field, r.Value) },
    });
}
