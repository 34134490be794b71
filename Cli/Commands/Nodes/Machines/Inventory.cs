using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>What a context remembers of its swarm's machines. Without a context, nothing is stored.</summary>
internal sealed class Inventory
{
    private const string FileName = FollowedManagers.OwnFileName;

    private readonly ContextStore _store;
    private readonly string? _context;

    // A node that this command has dropped must not come back from the file.
    private readonly HashSet<string> _knownIds = [];

    public Inventory(ContextStore store, string? context)
    {
        _store = store;
        _context = context;
        var exists = context is not null && store.Exists(context);
        PackagePath = ReadFields()["package"];
        AddStoredUrls();
        var stored = exists ? store.Get(context!) : null;
        ClusterId = new ClusterPin(stored?.Directory ?? "").Id;
        UsesSsh = stored?.IsSsh != false;
        Endpoints = stored is { IsSsh: true } ? [.. stored.Endpoints] : [];
        Followed = stored is { IsSsh: true } ? new FollowedManagers(stored).Endpoints : [];
    }

    public string ClusterId { get; private set; }

    /// <summary>The last <c>--package</c>.</summary>
    public string PackagePath { get; set; }

    /// <summary>By node ID.</summary>
    public Dictionary<string, string> Urls { get; } = [];

    /// <summary>The context's ssh endpoints.</summary>
    public List<string> Endpoints { get; }

    /// <summary>The ssh endpoints of the other managers that the swarm has named to this context.</summary>
    public List<string> Followed { get; }

    private bool UsesSsh { get; }

    /// <summary>Adds members, and drops the nodes that have left. The endpoints follow the nodes' roles.</summary>
    public void Save(IEnumerable<Machine> members, List<Node> nodes)
    {
        // Another command may have added a machine since this one began.
        AddStoredUrls();
        var before = Endpoints.ToList();
        foreach (var (id, url) in Urls.ToList())
        {
            if (!nodes.Exists(node => node.Id == id))
            {
                Urls.Remove(id);
                Endpoints.Remove(url);
            }
        }

        foreach (var member in members)
        {
            if (Urls.TryGetValue(member.NodeId, out var former) && former != member.Url)
            {
                Endpoints.Remove(former);
            }

            ClusterId = member.Facts.Identity!.ClusterId;
            Urls[member.NodeId] = member.Url;
            _knownIds.Add(member.NodeId);
        }

        foreach (var (id, url) in Urls)
        {
            if (!nodes.Exists(node => node.Id == id && node.Spec.DesiredRole == NodeRole.Manager))
            {
                Endpoints.Remove(url);
            }
            else if (!Endpoints.Contains(url))
            {
                Endpoints.Add(url);
            }
        }

        if (_context is null)
        {
            return;
        }

        var lines = Urls.Select(entry => $"node={entry.Key} {entry.Value}");
        if (ClusterId.Length > 0)
        {
            _store.Write(_context, ClusterPin.FileName, [ClusterId]);
        }

        _store.Write(_context, FileName, [$"package={PackagePath}", .. lines]);
        if (UsesSsh && Endpoints.Count > 0 && !Endpoints.SequenceEqual(before))
        {
            _store.SetEndpoints(_context, Endpoints);
        }
    }

    private Fields ReadFields() =>
        new(_context is not null && _store.Exists(_context) ? _store.Read(_context, FileName) : [], '=');

    private void AddStoredUrls()
    {
        foreach (var line in ReadFields().All("node"))
        {
            if (line.Split(' ') is [var id, var url] && _knownIds.Add(id))
            {
                Urls.TryAdd(id, SshUrl.Of(url));
            }
        }
    }
}
