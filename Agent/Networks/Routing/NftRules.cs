using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The variable part of an nftables table: elements of its sets and maps, and chains. The fixed part is in <see cref="RouterTables"/>.</summary>
internal sealed class NftRules
{
    public static NftRules None { get; } = new();

    /// <summary>Elements by the set or map that they are in, each as nft writes it.</summary>
    public SortedDictionary<string, SortedSet<string>> Elements { get; } = new(StringComparer.Ordinal);

    /// <summary>Rules by the chain that they are in, one a line.</summary>
    public SortedDictionary<string, string> Chains { get; } = new(StringComparer.Ordinal);

    /// <summary>False if the set has the element already.</summary>
    public bool Add(string set, string element)
    {
        if (!Elements.TryGetValue(set, out var elements))
        {
            Elements.Add(set, elements = new SortedSet<string>(StringComparer.Ordinal));
        }

        return elements.Add(element);
    }

    /// <summary>The transaction that turns <paramref name="old"/> into these rules; empty if they are the same.</summary>
    /// <param name="old">The current rules.</param>
    /// <param name="table">The table, such as <c>ip swarmorleans</c>.</param>
    public string ChangeFrom(NftRules old, string table)
    {
        var script = new StringBuilder();
        foreach (var (set, elements) in old.Elements)
        {
            Change(script, "delete", table, set, elements.Except(Elements.GetValueOrDefault(set) ?? []));
        }

        foreach (var (chain, rules) in Chains)
        {
            if (old.Chains.GetValueOrDefault(chain) != rules)
            {
                script.Append($"add chain {table} {chain}\nflush chain {table} {chain}\n");
                foreach (var rule in rules.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                {
                    script.Append($"add rule {table} {chain} {rule}\n");
                }
            }
        }

        foreach (var (set, elements) in Elements)
        {
            Change(script, "add", table, set, elements.Except(old.Elements.GetValueOrDefault(set) ?? []));
        }

        foreach (var chain in old.Chains.Keys.Where(c => !Chains.ContainsKey(c)))
        {
            script.Append($"flush chain {table} {chain}\ndelete chain {table} {chain}\n");
        }

        return script.ToString();
    }

    private static void Change(StringBuilder script, string verb, string table, string set, IEnumerable<string> elements)
    {
        var text = string.Join(", ", elements);
        if (text.Length > 0)
        {
            script.Append($"{verb} element {table} {set} {{ {text} }}\n");
        }
    }
}
