using SwarmOrleans.Campaign.Managers;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Campaign.Faults;

/// <summary>What some managers send to others is lost.</summary>
internal sealed class Partition(Switch network, IReadOnlyList<(Machine From, Machine To)> links, string description) : IFault
{
    /// <summary>Nothing passes between two groups, or only from the second to the first.</summary>
    public static Partition Between(Switch network, IReadOnlyList<Machine> some, IReadOnlyList<Machine> others, bool isOneWay)
    {
        var links = some.SelectMany(_ => others, (a, b) => (a, b)).ToList();
        return new Partition(
            network,
            isOneWay ? links : [.. links, .. links.Select(l => (l.b, l.a))],
            $"lost: {Named.List(some)} {(isOneWay ? "->" : "<->")} {Named.List(others)}");
    }

    public async Task BeginAsync()
    {
        foreach (var (from, to) in links)
        {
            await network.CutAsync(from.Host, to.Host);
        }
    }

    public Task EndAsync() => network.HealAsync();

    public override string ToString() => description;
}
