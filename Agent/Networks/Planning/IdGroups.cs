namespace SwarmOrleans.Agent.Networks;

/// <summary>An index: sets of ids by a key.</summary>
internal sealed class IdGroups
{
    private readonly Dictionary<string, HashSet<string>> _groups = [];

    public IEnumerable<string> Of(string key) => _groups.TryGetValue(key, out var ids) ? ids : Array.Empty<string>();

    public void Add(string key, string id)
    {
        if (!_groups.TryGetValue(key, out var ids))
        {
            ids = [];
            _groups.Add(key, ids);
        }

        ids.Add(id);
    }

    public void Remove(string key, string id)
    {
        if (_groups.TryGetValue(key, out var ids) && ids.Remove(id) && ids.Count == 0)
        {
            _groups.Remove(key);
        }
    }

    public void Clear() => _groups.Clear();
}
