using System.Globalization;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The ports that have been published without a pause since an earlier release ran this node. That release took them
/// from sshd and from loopback listeners too, and their services may depend on it (PRT-8).
/// </summary>
internal sealed class InheritedPorts
{
    private readonly string _file;
    private volatile HashSet<uint> _ports;
    private bool _isSaved;

    /// <param name="file">Holds them. An earlier release has not written it.</param>
    /// <param name="stored">What the node knew of the swarm before this start.</param>
    public InheritedPorts(string file, OverlayState stored)
    {
        _file = file;
        _isSaved = File.Exists(file);
        _ports = _isSaved ? Parse(File.ReadAllLines(file)) : PublishedIn(stored);
    }

    public bool Contains(uint port) => _ports.Contains(port);

    /// <summary>Forgets the ports that are no longer published.</summary>
    public void Prune(OverlayState state)
    {
        if (_ports.Count > 0 && _ports.Intersect(PublishedIn(state)).ToHashSet() is var left && !left.SetEquals(_ports))
        {
            _ports = left;
            _isSaved = false;
        }
    }

    /// <summary>Writes the file if it is outdated. Call it before the state is stored.</summary>
    public void Save()
    {
        if (_isSaved)
        {
            return;
        }

        try
        {
            var lines = string.Concat(_ports.Order().Select(port => $"{port}\n"));
            DurableFile.Replace(_file, Encoding.UTF8.GetBytes(lines), NetworkFiles.Private);
            _isSaved = true;
        }
        catch (IOException)
        {
            // A full disk must not stop the router. The next call tries again.
        }
    }

    private static HashSet<uint> Parse(string[] lines) =>
        [.. lines.Select(line => uint.TryParse(line, CultureInfo.InvariantCulture, out var port) ? port : 0)];

    private static HashSet<uint> PublishedIn(OverlayState overlay) => overlay.Read((state, _) => state.Services.Values
        .SelectMany(service => service.Ports.Concat(service.BoundPorts))
        .Where(port => port.Protocol == PortConfig.Types.Protocol.Tcp)
        .Select(port => port.PublishedPort)
        .ToHashSet());
}
