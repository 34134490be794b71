namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>What <c>--package</c> names: a file, a folder, or a release on a web server.</summary>
/// <param name="Location">An absolute path, or a URL.</param>
/// <param name="GetFilesAsync">Returns at least the files for those machines.</param>
internal sealed record PackageSource(
    string Location, Func<IEnumerable<Machine>, Task<List<PackageFile>>> GetFilesAsync)
{
    /// <summary>Fails for a wrong location, before ssh asks the user anything.</summary>
    public static async Task<PackageSource> OpenAsync(MachineRun run, string location)
    {
        if (location.Contains("://", StringComparison.Ordinal) && !Path.Exists(location))
        {
            var release = await ReleaseFolder.OpenAsync(run, location);
            return new PackageSource(new Uri(location).AbsoluteUri, release.DownloadAsync);
        }

        var files = PackageFile.In(location);
        return new PackageSource(Path.GetFullPath(location), _ => Task.FromResult(files));
    }
}
