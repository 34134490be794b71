using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>A change of the variable part of a table. The fixed part is in <see cref="RouterTables"/>.</summary>
internal sealed class NftTransaction
{
    /// <summary>Begins the name of a set that is in the table of the netdev family.</summary>
    public const string Netdev = "netdev ";

    private const string Table = $"ip {RouterTables.Name}";

    private readonly List<(string Set, string Text)> _deleted = [];
    private readonly List<(string Set, string Text)> _added = [];
    private readonly StringBuilder _chains = new();
    private readonly StringBuilder _deletedChains = new();

    /// <summary>Changes an element's value, which is empty in a set, and null if there is no such element.</summary>
    public void Change(string set, string key, string? old, string? now)
    {
        if (old == now)
        {
            return;
        }

        if (old is not null)
        {
            _deleted.Add((set, key));
        }

        if (now is not null)
        {
            _added.Add((set, now.Length == 0 ? key : $"{key} : {now}"));
        }
    }

    public void Change(List<Changed<(string Set, string Key), string>> elements)
    {
        foreach (var ((set, key), old, now) in elements)
        {
            Change(set, key, old, now);
        }
    }

    public void SetChain(string chain, params ReadOnlySpan<string> rules)
    {
        _chains.Append($"add chain {Table} {chain}\nflush chain {Table} {chain}\n");
        foreach (var rule in rules)
        {
            _chains.Append($"add rule {Table} {chain} {rule}\n");
        }
    }

    public void DeleteChain(string chain) =>
        _deletedChains.Append($"flush chain {Table} {chain}\ndelete chain {Table} {chain}\n");

    /// <summary>The input for nft; empty without a change. A chain exists before and after its elements.</summary>
    public override string ToString() =>
        $"{Elements("delete", _deleted)}{_chains}{Elements("add", _added)}{_deletedChains}";

    private static string Elements(string verb, List<(string Set, string Text)> elements)
    {
        var lines = new StringBuilder();
        foreach (var set in elements.GroupBy(e => e.Set, e => e.Text).OrderBy(s => s.Key, StringComparer.Ordinal))
        {
            var name = set.Key.StartsWith(Netdev, StringComparison.Ordinal)
                ? $"{Netdev}{RouterTables.Name} {set.Key[Netdev.Length..]}"
                : $"{Table} {set.Key}";
            lines.Append($"{verb} element {name} {{ ").AppendJoin(", ", set).Append(" }\n");
        }

        return lines.ToString();
    }
}
