namespace SwarmOrleans.Compose.Stacks;

/// <summary>Resolves the paths in all stack files relative to the first file's directory.</summary>
internal sealed class StackDirectory(IStackFiles files, string firstStackFile)
{
    public IStackFiles Files => files;

    /// <summary>Resolves paths as for a file in <paramref name="directory"/>.</summary>
    public static StackDirectory At(IStackFiles files, string directory) => new(files, Path.Combine(directory, "compose.yaml"));

    /// <summary>The whole path, without a slash at its end.</summary>
    public string PathOf(string path) => Path.TrimEndingDirectorySeparator(files.PathOf(firstStackFile, path));

    /// <exception cref="IOException">The file is missing, no ordinary file, or larger than <paramref name="limit"/>.</exception>
    public byte[] Read(string path, int limit) => files.Read(PathOf(path), limit);
}
