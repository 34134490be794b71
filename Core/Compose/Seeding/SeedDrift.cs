using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Seeding;

/// <summary>A three-way comparison of a directory and its volume with the seed. Pure.</summary>
internal sealed class SeedDrift
{
    /// <param name="seed">The checksums of the directory when it was last copied.</param>
    /// <param name="local">Its checksums now.</param>
    /// <param name="copies">The volume's copies; none if they are not known.</param>
    public SeedDrift(
        IReadOnlyDictionary<string, string> seed,
        IReadOnlyDictionary<string, string> local,
        IReadOnlyList<SeededFiles> copies)
    {
        foreach (var path in seed.Keys.Union(local.Keys).Order(StringComparer.Ordinal))
        {
            var before = seed.GetValueOrDefault(path);
            var now = local.GetValueOrDefault(path);
            var stored = copies.Select(copy => copy.Checksums.GetValueOrDefault(path)).DefaultIfEmpty(before).ToList();
            var isWritten = stored.Exists(checksum => checksum is not null && checksum != before && checksum != now);
            if (isWritten)
            {
                Written.Add(path);
            }

            HasLocalChanges |= before != now;
            if (before == now || stored.TrueForAll(checksum => checksum == now))
            {
                continue;
            }

            Undelivered.Add(path);
            if (now is null)
            {
                Removed.Add(path);
            }
            else if (isWritten)
            {
                Conflicts.Add(path);
            }
        }

        Written.AddRange(copies.SelectMany(copy => copy.Others).Distinct().Order(StringComparer.Ordinal));
    }

    /// <summary>The directory differs from the seed, whatever the volume has.</summary>
    public bool HasLocalChanges { get; }

    /// <summary>The files that were added, changed or removed in the directory, and not so in the volume.</summary>
    public List<string> Undelivered { get; } = [];

    /// <summary>Those of them that were removed.</summary>
    public List<string> Removed { get; } = [];

    /// <summary>Those of them that have changed in the volume too.</summary>
    public List<string> Conflicts { get; } = [];

    /// <summary>Files of the volume whose content is neither the seed's nor the directory's.</summary>
    public List<string> Written { get; } = [];

    /// <summary>A reseed would destroy content that may exist nowhere else.</summary>
    public bool LosesData => Removed.Count + Conflicts.Count > 0;
}
