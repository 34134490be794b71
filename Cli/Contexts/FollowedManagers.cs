using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Ssh;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>The managers that a context's swarm has last named. They are tried after its own endpoints.</summary>
internal sealed class FollowedManagers
{
    /// <summary>The file with the user's own ssh destinations, as lines of "node=ID URL".</summary>
    public const string OwnFileName = "machines";

    public const string FileName = "managers";

    private const string ClusterKey = "cluster=";
    private const string NodeKey = "node=";

    private readonly SwarmContext _context;
    private readonly Dictionary<string, string> _own;
    private volatile string[] _lines;

    public FollowedManagers(SwarmContext context)
    {
        _context = context;
        _lines = Read(FileName);
        _own = context.IsSsh ? NodesIn(Read(OwnFileName)) : [];
    }

    public string ClusterId => _lines
        .FirstOrDefault(line => line.StartsWith(ClusterKey, StringComparison.Ordinal))?[ClusterKey.Length..] ?? "";

    /// <summary>Without the context's own.</summary>
    public List<string> Endpoints => [.. NodesIn(_lines).Values.Except(_context.Endpoints)];

    /// <summary>Also drops the endpoints of former managers, except the last.</summary>
    public void Learn(ManagerList list)
    {
        var pinned = new ClusterPin(_context.Directory).Id;
        var isOwnSwarm = IsId(list.ClusterId) && (pinned.Length == 0 || pinned == list.ClusterId);
        if (!isOwnSwarm || list.Managers.Count == 0)
        {
            return;
        }

        var before = list.ClusterId == ClusterId ? NodesIn(_lines) : [];
        var after = new Dictionary<string, string>();
        foreach (var manager in list.Managers.Where(manager => IsId(manager.NodeId)))
        {
            if (EndpointOf(manager, list, before) is { } endpoint && IsValid(endpoint))
            {
                after[manager.NodeId] = endpoint;
            }
        }

        var former = before.Where(old => list.Managers.All(manager => manager.NodeId != old.Key))
            .Select(old => old.Value)
            .Except(after.Values);
        Save(
            [ClusterKey + list.ClusterId, .. after.Select(entry => $"{NodeKey}{entry.Key} {entry.Value}")],
            [.. former]);
    }

    private static bool IsId(string text) => text.Length > 0 && text.All(char.IsAsciiLetterOrDigit);

    private string? EndpointOf(ManagerList.Types.Entry manager, ManagerList list, Dictionary<string, string> before)
    {
        var known = before.GetValueOrDefault(manager.NodeId);
        if (_context.Endpoints is [var only])
        {
            // A manager that was not followed can only have answered at the context's own endpoint.
            var hasAnsweredThere = known is null && manager.NodeId == list.AnsweringNodeId;
            if (known == only || hasAnsweredThere)
            {
                return only;
            }
        }

        if (!_context.IsSsh)
        {
            return manager.Address;
        }

        var destination = _own.GetValueOrDefault(manager.NodeId, manager.SshDestination);
        return destination.Length > 0 ? destination : Guess(manager.Address);
    }

    // For a context with nothing else to try: the same login at the manager's address.
    private string? Guess(string address)
    {
        if (_context.Endpoints is not [var only] || !IPEndPoint.TryParse(address, out var parsed))
        {
            return null;
        }

        if (SshUrlSyntax.Parse(only)?.Groups["host"] is not { } host || IPAddress.IsLoopback(parsed.Address))
        {
            return null;
        }

        var text = parsed.ToString();
        return only[..host.Index].TrimEnd('[')
            + text[..text.LastIndexOf(':')]
            + only[(host.Index + host.Length)..].TrimStart(']');
    }

    private bool IsValid(string endpoint)
    {
        if (_context.IsSsh)
        {
            return SshUrlSyntax.Parse(endpoint) is not null;
        }

        var isAddress = IPEndPoint.TryParse(endpoint, out var address) && address.Port > 0 && !endpoint.Contains('%');
        return isAddress || _context.Endpoints.Contains(endpoint);
    }

    private Dictionary<string, string> NodesIn(string[] lines)
    {
        var nodes = new Dictionary<string, string>();
        foreach (var line in lines.Where(line => line.StartsWith(NodeKey, StringComparison.Ordinal)))
        {
            if (line[NodeKey.Length..].Split(' ') is [var id, var endpoint] && IsValid(endpoint))
            {
                nodes[id] = endpoint;
            }
        }

        return nodes;
    }

    private string[] Read(string name)
    {
        var path = Path.Combine(_context.Directory, name);
        return File.Exists(path) ? File.ReadAllLines(path) : [];
    }

    private void Save(string[] lines, List<string> former)
    {
        if (_lines.SequenceEqual(lines))
        {
            return;
        }

        _lines = lines;
        try
        {
            var endpoints = Read(ContextStore.EndpointsFile).Where(line => line.Length > 0).ToList();
            if (endpoints.RemoveAll(former.Contains) > 0 && endpoints.Count > 0)
            {
                ContextStore.Replace(_context.Directory, ContextStore.EndpointsFile, endpoints);
            }

            ContextStore.Replace(_context.Directory, FileName, lines);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A read-only context, as in CI, follows only during this command.
        }
    }
}
