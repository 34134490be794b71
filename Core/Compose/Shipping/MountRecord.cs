using System.Globalization;
using Google.Protobuf;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Seeding;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>
/// How and where a project's bind mounts were first deployed. It is kept in the labels of a config, which change in the services' transaction and, like the data,
/// outlive the stack.
/// </summary>
internal sealed class MountRecord(IDictionary<string, string>? stored = null)
{
    private const string MountPrefix = "mount:";
    private const string SeedPrefix = "seed:";

    private readonly Dictionary<string, string> _labels = new(stored ?? new Dictionary<string, string>(), StringComparer.Ordinal);
    private readonly Dictionary<string, string> _spellings = new(StringComparer.Ordinal);

    /// <summary>The node of the services that cannot move.</summary>
    public string? NodeId
    {
        get => _labels.GetValueOrDefault("node");
        set => _labels["node"] = value!;
    }

    /// <summary>The project directory on that node.</summary>
    public string? Directory
    {
        get => _labels.GetValueOrDefault("directory");
        set => _labels["directory"] = value!;
    }

    public bool IsEmpty => _labels.Count == 0;

    /// <summary>Some source was copied to the cluster.</summary>
    public bool HasCopies => _labels.ContainsValue(nameof(MountKind.Shipped)) || _labels.ContainsValue(nameof(MountKind.Volume));

    /// <summary>The recorded sources, as they are stored.</summary>
    public IEnumerable<string> Sources =>
        _labels.Keys.Where(key => key.StartsWith(MountPrefix, StringComparison.Ordinal)).Select(key => key[MountPrefix.Length..]);

    /// <param name="source">A path relative to the project, or an absolute one of the host.</param>
    public MountKind? this[string source]
    {
        get => Enum.TryParse<MountKind>(_labels.GetValueOrDefault(MountPrefix + SpellingOf(source)), out var kind) ? kind : null;
        set => _labels[MountPrefix + SpellingOf(source)] = $"{value}";
    }

    public static string NameOf(string project) => ProjectNames.FitFile(StackNames.Scoped(project, "bind-mounts"));

    /// <summary>How a source is stored. The names of its volume and secrets derive from that.</summary>
    public string SpellingOf(string source) => _spellings.GetValueOrDefault(source, source);

    /// <summary>Keeps a source under the spelling that an earlier client gave it, and under no other.</summary>
    public void KeepSpelling(string source, string spelling)
    {
        _spellings[source] = spelling;
        Forget(source);
    }

    /// <summary>The checksums of the files that were last copied to a volume; null if they are not recorded.</summary>
    public Dictionary<string, string>? SeedOf(string volume) =>
        SeedManifest.Parse(_labels.GetValueOrDefault(SeedPrefix + volume));

    public void SetSeed(string volume, Dictionary<string, string> checksums) =>
        _labels[SeedPrefix + volume] = SeedManifest.Format(checksums);

    /// <summary>How often a volume was reseeded; null for never.</summary>
    public string? ReseedsOf(string volume) => _labels.GetValueOrDefault($"{SeedPrefix}{volume}:reseeds");

    public void CountReseed(string volume)
    {
        var count = ulong.TryParse(ReseedsOf(volume), CultureInfo.InvariantCulture, out var before) ? before + 1 : 1;
        _labels[$"{SeedPrefix}{volume}:reseeds"] = count.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>A record with the seeds only: their volumes outlive a new choice of the mounts.</summary>
    public MountRecord WithoutChoices() =>
        new(_labels.Where(label => label.Key.StartsWith(SeedPrefix, StringComparison.Ordinal)).ToDictionary());

    public void Forget(string spelling) => _labels.Remove(MountPrefix + spelling);

    public ConfigSpec ToSpec(string project)
    {
        _labels[StackNames.RetainedLabel] = project;
        return new ConfigSpec
        {
            Annotations = new Annotations { Name = NameOf(project), Labels = { _labels } },
            Data = ByteString.CopyFromUtf8("The labels of this config record the bind mounts of a Compose project.\n"),
        };
    }
}

/// <summary>What a bind mount becomes. The names are stored.</summary>
internal enum MountKind
{
    /// <summary>A bind mount on the project's node.</summary>
    Bound,

    /// <summary>A read-only copy for each task.</summary>
    Shipped,

    /// <summary>A local volume that starts as a copy.</summary>
    Volume,

    /// <summary>A bind mount on whichever node runs the task.</summary>
    AnyNode,
}
