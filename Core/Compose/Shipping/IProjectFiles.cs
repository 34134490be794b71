namespace SwarmOrleans.Compose.Shipping;

/// <summary>The sources of a project's bind mounts, on the client's machine.</summary>
internal interface IProjectFiles
{
    SourceType TypeOf(string path);

    /// <summary>The time of the latest change of a file, or in a directory.</summary>
    DateTimeOffset LastChangeOf(string path);

    /// <summary>Packs a source as a <see cref="Contracts.ShippedArchive"/>. A missing one is an empty directory.</summary>
    /// <param name="path">The source.</param>
    /// <param name="directories">Missing directories below it to add, as relative paths.</param>
    /// <param name="keepsTimes">False to make the archive depend on content, modes and owners only.</param>
    /// <exception cref="IOException">It is too large or unreadable, or contains a socket, pipe or device.</exception>
    byte[] Pack(string path, IEnumerable<string> directories, bool keepsTimes);
}

internal enum SourceType
{
    Missing,
    Directory,
    TextFile,

    /// <summary>An empty or binary file, or a socket, pipe or device. Mounted writable, it is taken for data.</summary>
    OtherFile,
}
