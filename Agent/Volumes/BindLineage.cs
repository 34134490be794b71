using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The attribute that tells a bound directory from one that was created again at its path.</summary>
internal static class BindLineage
{
    private const int LineageLength = 24;
    private const int OnlyCreate = 1;

    private static ReadOnlySpan<byte> LineageAttribute => "user.swarmorleans.lineage\0"u8;

    /// <summary>
    /// Lets the directory that a dump is loaded into continue the dump's lineage, where that is possible.
    /// </summary>
    public static void Set(string path, string lineage)
    {
        using var directory = Entry.OpenRoot(path);
        var value = Encoding.ASCII.GetBytes(lineage);
        _ = Syscalls.SetAttribute(directory.Path, LineageAttribute, value, value.Length, 0);
    }

    /// <summary>Adds what identifies a directory, if it has a lineage.</summary>
    public static void Add(ObservedSource source, string path)
    {
        using var directory = Entry.OpenRoot(path);
        if (StoredLineageOf(directory) is { } lineage)
        {
            source.Lineage = lineage;
            source.Inode = directory.Status.Inode;
        }
    }

    /// <summary>Gives a directory a lineage, where that is possible.</summary>
    public static void Mark(string path)
    {
        try
        {
            using var directory = Entry.OpenRoot(path);
            Of(directory);

            // After a power cut, the directory must not pass for another one.
            DurableFile.FlushDirectory(directory.SharedPath);
        }
        catch (IOException)
        {
            // The next report tries again.
        }
    }

    public static string Of(Entry directory)
    {
        if (StoredLineageOf(directory) is { } stored)
        {
            return stored;
        }

        var lineage = RandomNumberGenerator.GetHexString(LineageLength, lowercase: true);
        var value = Encoding.ASCII.GetBytes(lineage);
        _ = Syscalls.SetAttribute(directory.Path, LineageAttribute, value, value.Length, OnlyCreate);
        return StoredLineageOf(directory) ?? "";
    }

    // An attribute is restored with the directory, and is gone from one that was deleted and created again.
    private static string? StoredLineageOf(Entry directory)
    {
        var value = new byte[LineageLength];
        var length = Syscalls.GetAttribute(directory.Path, LineageAttribute, value, value.Length);
        if (length == LineageLength && value.All(letter => char.IsAsciiHexDigitLower((char)letter)))
        {
            return Encoding.ASCII.GetString(value);
        }

        return null;
    }
}
