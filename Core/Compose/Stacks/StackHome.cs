namespace SwarmOrleans.Compose.Stacks;

/// <summary>The files that stack files name, seen from the directory of the first stack file, wherever the others are.</summary>
internal sealed class StackHome(IStackFiles files, string firstStackFile)
{
    /// <summary>The whole path, without a slash at its end.</summary>
    public string PathOf(string path) => Path.TrimEndingDirectorySeparator(files.PathOf(firstStackFile, path));

    /// <exception cref="IOException">The file is missing, no ordinary file, or larger than <paramref name="limit"/>.</exception>
    public byte[] Read(string path, int limit) => files.Read(PathOf(path), limit);
}
