using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A container of an unconverted node, whose DNS server is the router.</summary>
internal sealed class MacvlanClient
{
    public string[] NetworkIds { get; set; } = [];

    /// <summary>Its upstream servers; null for the host's, empty for none.</summary>
    public string[]? NameServers { get; set; }

    /// <summary>The clients by address. Pure.</summary>
    public static Dictionary<string, MacvlanClient> Of(IEnumerable<LocalTask> tasks) => tasks
        .SelectMany(task => task.Attachments.Select(a => (Task: task, a.Address))).DistinctBy(c => c.Address)
        .ToDictionary(c => Subnet.Format(c.Address), c => new MacvlanClient
        {
            NetworkIds = [.. LocalTask.NetworksOf([c.Task]).Select(n => n.Id)],
            NameServers = c.Task.IsInternalOnly ? [] : c.Task.Source.Spec?.Container?.DnsConfig?.Nameservers is { Count: > 0 } servers ? [.. servers] : null,
        });
}
