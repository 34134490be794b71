using System.Globalization;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Project files that travel as secrets: the parts of a gzipped tar archive whose top entry is <see cref="Root"/>. The secrets' targets say what the archive is for,
/// so it survives a client that rewrites the spec through the Docker API.
/// </summary>
/// <param name="IsSeed">The archive is the first content of a volume; otherwise it is mounted read-only.</param>
/// <param name="Destination">The volume's name, or the path in the container.</param>
public sealed record ShippedArchive(bool IsSeed, string Destination)
{
    /// <summary>The name of the shipped file or directory in the archive.</summary>
    public const string Root = "content";

    /// <summary>The label of the secrets; its value is the source's path in the project.</summary>
    public const string SourceLabel = "swarmorleans.project-source";

    /// <summary>The maximum size of the files. Each task holds them in memory.</summary>
    public const int MaxBytes = 16 << 20;

    /// <summary>The maximum number of files, links and directories.</summary>
    public const int MaxEntries = 5000;

    private const string Prefix = "swarmorleans-archive";

    /// <summary>The archive that a secret is a part of; null for an ordinary secret.</summary>
    public static ShippedArchive? Of(SecretReference? reference) => reference?.File?.Name is { } name && name.StartsWith(Prefix, StringComparison.Ordinal)
        && name.Split(':', 4) is [Prefix, var use, _, var destination] ? new ShippedArchive(use == "seed", destination) : null;

    /// <summary>The secret target of a part. Targets sort in the order of the parts.</summary>
    public string TargetOf(int part) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}:{(IsSeed ? "seed" : "mount")}:{part:00}:{Destination}");
}
