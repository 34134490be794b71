using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A task of this node that is on overlay networks.</summary>
/// <param name="Source">The task as it was assigned.</param>
/// <param name="Attachments">Its overlay networks and its address in each. A task that holds addresses for standalone containers has one entry per address.</param>
internal sealed record LocalTask(SwarmTask Source, IReadOnlyList<(LocalNetwork Network, uint Address)> Attachments)
{
    public string Id => Source.Id;

    public bool NeedsEncryption => Attachments.Any(a => a.Network.IsEncrypted);

    /// <summary>Null for a task without overlay networks.</summary>
    /// <exception cref="TaskException">One of them cannot be used on this node.</exception>
    public static LocalTask? Of(SwarmTask task)
    {
        var attachments = new List<(LocalNetwork, uint)>();
        foreach (var attachment in task.Networks.Where(IsOverlay))
        {
            var network = LocalNetwork.Of(attachment.Network);
            foreach (var text in task.IsGuestRange() ? attachment.Addresses : attachment.Addresses.Take(1))
            {
                attachments.Add((network, Subnet.TryParseAddress(text) ?? throw new TaskException($"{text} is not an IPv4 address")));
            }
        }

        return attachments.Count == 0 ? null : new LocalTask(task, attachments);
    }

    /// <summary>Managers allocate addresses in overlay networks only.</summary>
    public static bool IsOverlay(NetworkAttachment attachment) => attachment.Addresses.Count > 0;

    public static IEnumerable<LocalNetwork> NetworksOf(IEnumerable<LocalTask> tasks) => tasks.SelectMany(t => t.Attachments).Select(a => a.Network).DistinctBy(n => n.Id);
}
