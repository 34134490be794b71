using System.Collections.Concurrent;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Watches the places that have no data yet, so that the managers learn of the first write at once.</summary>
/// <param name="onWrite">Called on any thread.</param>
internal sealed class FirstWrites(Action onWrite) : IDisposable
{
    // Containers share the kernel's limit of 128 inotify instances.
    private const int MaxWatchers = 32;

    private readonly Dictionary<Place, FileSystemWatcher> _watchers = [];
    private readonly ConcurrentDictionary<Place, bool> _written = new();

    /// <summary>False if some places are not watched, and have to be polled.</summary>
    public bool IsComplete { get; private set; } = true;

    /// <summary>The volumes and bind paths in which a file has been created or changed.</summary>
    public IEnumerable<string> Written => _written.Keys.Select(place => place.Name).Order(StringComparer.Ordinal);

    /// <summary>Watches exactly these places.</summary>
    /// <returns>Whether a watcher is new. It has missed the earlier writes.</returns>
    public bool Watch(IReadOnlyList<Place> places)
    {
        foreach (var place in _watchers.Keys.Except(places).ToList())
        {
            _watchers[place].Dispose();
            _watchers.Remove(place);
        }

        foreach (var place in _written.Keys.Except(places))
        {
            _written.TryRemove(place, out _);
        }

        var before = _watchers.Count;
        foreach (var place in places.Except(_watchers.Keys).Take(MaxWatchers - before).ToList())
        {
            TryWatch(place);
        }

        IsComplete = _watchers.Count == places.Count;
        return _watchers.Count > before;
    }

    public void Dispose() => Watch([]);

    private void TryWatch(Place place)
    {
        var watcher = new FileSystemWatcher
        {
            NotifyFilter = NotifyFilters.FileName | NotifyFilters.DirectoryName | NotifyFilters.Size,
        };
        watcher.Created += OnChange;
        watcher.Changed += OnChange;
        watcher.Renamed += OnChange;
        try
        {
            var isFile = File.Exists(place.Path);
            watcher.Path = isFile ? Path.GetDirectoryName(place.Path)! : place.Path;
            watcher.Filter = isFile ? Path.GetFileName(place.Path) : "*";
            watcher.IncludeSubdirectories = !isFile;
            watcher.EnableRaisingEvents = true;
            _watchers.Add(place, watcher);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            watcher.Dispose();
        }

        // A new directory is no data, but may have files before its own watch begins.
        void OnChange(object sender, FileSystemEventArgs change)
        {
            var isInBoundDirectory = place.Name.StartsWith('/') && watcher.IncludeSubdirectories;
            if (isInBoundDirectory && BuiltFiles.In(place.Path)(change.Name ?? ""))
            {
                return;
            }

            if (!Directory.Exists(change.FullPath))
            {
                _written[place] = true;
            }

            onWrite();
        }
    }

    /// <param name="Name">A volume or bind path.</param>
    /// <param name="Path">Where the agent finds its files.</param>
    /// <param name="Identity">It changes when another directory takes that path.</param>
    internal sealed record Place(string Name, string Path, string Identity);
}
