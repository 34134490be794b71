using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>Replaces bind mounts with archives in secrets. Each method returns its line of the plan.</summary>
internal sealed class MountShipper(string project, IReadOnlyList<ServiceSpec> deployed, MountRecord record, IProjectFiles files)
{
    // Every manager holds all secrets in memory.
    private const int MaxProjectBytes = 4 << 20;
    private const int PartBytes = 480 << 10;
    private const int MaxStemLength = 40;
    private const string Remedy = "deploy from a node that has the project directory, put the files in an image, or use a named volume";

    private readonly OrderedDictionary<string, List<SecretSpec>> _archives = new(StringComparer.Ordinal);
    private long _bytes;

    public IReadOnlyList<SecretSpec> Secrets => [.. _archives.Values.SelectMany(parts => parts)];

    public string Ship(BindMount mount)
    {
        if (mount is { Mount.Readonly: false, Type: SourceType.OtherFile })
        {
            throw mount.Refusal("it is writable and not a text file, and a shipped copy is read-only; add :ro, or mount its directory");
        }

        mount.Service.Task.Container.Mounts.Remove(mount.Mount);
        Attach(mount, new ShippedArchive(IsSeed: false, mount.Mount.Target), Pack(mount, mount.Name, () => files.Pack(mount.Source, [], keepsTimes: false)));
        return mount.Type == SourceType.Missing ? "does not exist; shipped as an empty read-only directory"
            : mount.Mount.Readonly ? "shipped as a read-only copy"
            : "shipped as a read-only copy; if the service writes to it, mount its directory instead";
    }

    /// <param name="mount">A mount of the directory, or of something inside it.</param>
    /// <param name="name">The directory in the project.</param>
    /// <param name="source">Its absolute path.</param>
    /// <param name="missing">Mounts inside it whose sources do not exist yet.</param>
    /// <param name="reseeds">The volume gets the changed files, so the service gets a new seed.</param>
    public string ToVolume(BindMount mount, string name, string source, IEnumerable<BindMount> missing, bool reseeds)
    {
        var seed = new ShippedArchive(IsSeed: true, NameOf(name));
        var subpath = mount.Source == source ? "" : ProjectPaths.WithSlashes(Path.GetRelativePath(source, mount.Source));
        (mount.Mount.Type, mount.Mount.Source, mount.Mount.BindOptions) = (Mount.Types.Type.Volume, seed.Destination, null);

        // A bind mount hides the image's files.
        mount.Mount.VolumeOptions = new Mount.Types.VolumeOptions { Nocopy = true, Subpath = subpath };
        StackNames.Label(mount.Mount.VolumeOptions.Labels, project, [(ShippedArchive.SourceLabel, record.SpellingOf(name))]);
        var volume = subpath.Length > 0 ? $"{subpath} in volume {seed.Destination} (needs Docker 26)" : $"volume {seed.Destination}";

        // This replaces the tasks of a service that has missed a reseed, or was rolled back since.
        if (record.ReseedsOf(seed.Destination) is { } count)
        {
            mount.Service.Task.Container.Labels[$"{MountPlanner.ChangedLabel}:{name}"] = count;
        }

        // A new seed would restart the services and change nothing.
        var user = deployed.OrderByDescending(s => s.Annotations.Name == mount.Service.Annotations.Name)
            .Select(s => s.Task.Container)
            .FirstOrDefault(c => c?.Mounts.Any(m => m.Source == seed.Destination) == true);
        if (user is not null && !reseeds)
        {
            Attach(mount, seed, user.Secrets.Where(s => ShippedArchive.Of(s) == seed).OrderBy(s => s.File.Name, StringComparer.Ordinal).Select(s => s.SecretName));
            var condition = subpath.Length > 0 ? "the path must exist in the volume, since " : "";
            return $"{volume}; {condition}local changes are not copied without --reseed";
        }

        Attach(mount, seed, Pack(mount, name, () => files.Pack(source, missing.Select(m => Path.GetRelativePath(source, m.Source)), keepsTimes: true)));
        return reseeds ? $"{volume}, reseeded" : $"{volume}, seeded from the directory unless the volume exists";
    }

    private static void Attach(BindMount mount, ShippedArchive archive, IEnumerable<string> parts)
    {
        var secrets = mount.Service.Task.Container.Secrets;
        if (secrets.All(s => ShippedArchive.Of(s) != archive))
        {
            secrets.AddRange(parts.Select((name, i) => new SecretReference { SecretName = name, File = new FileTarget { Name = archive.TargetOf(i), Uid = "0", Gid = "0" } }));
        }
    }

    private IEnumerable<string> Pack(BindMount mount, string name, Func<byte[]> pack)
    {
        if (!_archives.TryGetValue(name, out var parts))
        {
            _archives[name] = parts = [.. Bounded(mount, pack).Chunk(PartBytes).Select((part, i) => new SecretSpec
            {
                Annotations = StackNames.Annotations(project, $"{NameOf(name)}.{i}", [(ShippedArchive.SourceLabel, record.SpellingOf(name))]),
                Data = ByteString.CopyFrom(part),
            })];
        }

        return parts.Select(p => p.Annotations.Name);
    }

    private byte[] Bounded(BindMount mount, Func<byte[]> pack)
    {
        try
        {
            var archive = pack();
            _bytes += archive.Length;
            return _bytes <= MaxProjectBytes ? archive : throw mount.Refusal($"the project's shipped files exceed {MaxProjectBytes >> 20} MiB compressed; {Remedy}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw mount.Refusal($"{e.Message.TrimEnd('.')}; {Remedy}");
        }
    }

    private string NameOf(string source) => NameOf(project, record.SpellingOf(source));

    // The hash keeps ./a/b, ./a-b and a named volume a-b apart. Volumes are found by this name, so it must never change.
    public static string NameOf(string project, string source)
    {
        var stem = StackNames.Scoped(project, string.Concat(source.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-')).Trim('-'));
        return $"{stem[..Math.Min(stem.Length, MaxStemLength)]}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{project}/{source}")))[..8]}";
    }
}
