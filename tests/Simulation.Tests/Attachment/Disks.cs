using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>The volumes and bound directories of all machines, and the data that has been taken from them.</summary>
internal sealed class Disks(SimWorld world)
{
    // The world has the list of the volumes, because managers remove them there.
    private readonly SimLocalVolumes _volumes = world.LocalVolumes;
    private readonly Dictionary<(string Node, string Source), Folder> _folders = [];
    private readonly Dictionary<(string Node, string Source), (Folder Folder, CopyIdentity? Identity)> _lost = [];

    /// <summary>A node's engine has created or removed a volume.</summary>
    public event Action<string>? VolumesChanged;

    /// <summary>A file has been written.</summary>
    public event Action<Folder>? Written;

    private long Now => (world.Time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    public Folder? Find(string node, string source) =>
        LocalMounts.IsBind(source) || _volumes.Content.ContainsKey((node, source))
            ? _folders.GetValueOrDefault((node, source))
            : null;

    public List<string> VolumesOn(string node) =>
        [.. _volumes.Content.Keys.Where(key => key.Node == node).Select(k => k.Volume).Order(StringComparer.Ordinal)];

    /// <summary>An engine creates what is missing.</summary>
    public Folder Ensure(string node, string source) => Find(node, source) ?? Put(node, source, new Folder(), null);

    public void Write(Folder folder, string directory, int row)
    {
        folder.Rows.Add((directory, row));
        folder.LastChange = Now;
        Written?.Invoke(folder);
    }

    /// <summary>Whether some machine has files there, or has lost them.</summary>
    public bool HasData(string source) => world.Agents.Keys.Any(node => Find(node, source) is { IsEmpty: false }
        || (_lost.TryGetValue((node, source), out var lost) && !lost.Folder.IsEmpty));

    public bool HasLost(string node, string source) => _lost.ContainsKey((node, source));

    /// <summary>From now on, nothing is missing there.</summary>
    public void WriteOff(string node, string source) => _lost.Remove((node, source));

    /// <summary>Takes a volume or directory away.</summary>
    public void Remove(string node, string source)
    {
        if (Find(node, source) is { } folder && !(folder.IsEmpty && LocalMounts.IsBind(source)))
        {
            _lost.TryAdd((node, source), (folder, _volumes.Identities.GetValueOrDefault((node, source))));
        }

        _folders.Remove((node, source));
        _volumes.Identities.Remove((node, source));
        if (_volumes.Content.Remove((node, source)))
        {
            VolumesChanged?.Invoke(node);
        }
    }

    /// <summary>Puts a new directory at a path. Its files stand in for the former ones, but not for rows.</summary>
    public void CheckOut(string node, string path, bool hasFiles)
    {
        Remove(node, path);
        Put(node, path, new Folder { IsCheckedOut = hasFiles, LastChange = hasFiles ? Now : 0 }, null);
        if (hasFiles && _lost.TryGetValue((node, path), out var lost) && lost.Folder.Rows.Count == 0)
        {
            WriteOff(node, path);
        }
    }

    public void PutBack(string node, string source)
    {
        var (folder, identity) = _lost[(node, source)];
        WriteOff(node, source);
        Put(node, source, folder, identity);
    }

    private Folder Put(string node, string source, Folder folder, CopyIdentity? identity)
    {
        _folders[(node, source)] = folder;
        if (!LocalMounts.IsBind(source))
        {
            _volumes.Content[(node, source)] = 0;
            _volumes.Identities.Remove((node, source));
            if (identity is not null)
            {
                _volumes.Identities.Add((node, source), identity);
            }

            VolumesChanged?.Invoke(node);
        }

        return folder;
    }
}
