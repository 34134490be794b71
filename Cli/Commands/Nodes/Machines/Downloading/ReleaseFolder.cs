using System.Security.Cryptography;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The packages of a release on a web server. Its certificate is what vouches for the checksums.</summary>
internal sealed class ReleaseFolder(MachineRun run, Uri folder, List<ListedPackage> listed)
{
    private const string ChecksumFile = "SHA256SUMS";
    private const int MaxChecksumBytes = 1 << 20;
    private const int MaxPackageBytes = 1 << 30;
    private const int MaxPackages = 16;

    /// <param name="run">The command.</param>
    /// <param name="text">The URL of the folder, or of one package in it.</param>
    public static async Task<ReleaseFolder> OpenAsync(MachineRun run, string text)
    {
        var url = ParseUrl(text);
        var lastName = Uri.UnescapeDataString(url.Segments[^1]);
        var isFile = lastName.EndsWith(".deb", StringComparison.OrdinalIgnoreCase);
        var folder = isFile ? new Uri(url, ".") : new Uri($"{url.AbsoluteUri.TrimEnd('/')}/");
        var path = await run.Downloads.FetchAsync(folder, ChecksumFile, MaxChecksumBytes, run.Stopping);
        var listed = ListedPackage.Parse(await File.ReadAllTextAsync(path, run.Stopping));
        listed.RemoveAll(package => isFile && package.Name != lastName);
        if (listed.Count == 0)
        {
            var wanted = isFile ? lastName : "swarmorleans_VERSION_ARCHITECTURE.deb";
            throw new CommandException($"--package: {folder}{ChecksumFile} has no line of sha256sum for {wanted}");
        }

        if (listed.Count > MaxPackages)
        {
            throw new CommandException($"--package: {folder} has more than {MaxPackages} packages; give one's URL");
        }

        return new ReleaseFolder(run, folder, listed);
    }

    public async Task<List<PackageFile>> DownloadAsync(IEnumerable<Machine> machines)
    {
        var needed = machines.Select(machine => machine.Facts.Architecture).ToHashSet();

        // The refusal of a machine without a package lists those that there are.
        var isComplete = needed.IsSubsetOf(listed.Select(package => package.Architecture));
        var files = new List<PackageFile>();
        foreach (var package in listed.Where(package => !isComplete || needed.Contains(package.Architecture)))
        {
            await run.Output.WriteLineAsync($"Downloading {folder}{package.Name}");
            var path = await run.Downloads.FetchAsync(folder, package.Name, MaxPackageBytes, run.Stopping);
            await VerifyAsync(path, package);
            files.AddRange(PackageFile.In(path));
        }

        return files;
    }

    private static Uri ParseUrl(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
        {
            throw new CommandException("--package: a URL must have the form https://HOST/FOLDER");
        }

        // The URL is printed, and stored in the context.
        if (url is not { UserInfo: "", Query: "", Fragment: "" })
        {
            throw new CommandException(
                "--package: the URL must have no user, query or fragment; download such a file, and give its path");
        }

        return url;
    }

    private async Task VerifyAsync(string path, ListedPackage package)
    {
        await using var file = File.OpenRead(path);
        var digest = Convert.ToHexString(await SHA256.HashDataAsync(file, run.Stopping));
        if (!digest.Equals(package.Digest, StringComparison.OrdinalIgnoreCase))
        {
            throw new CommandException(
                $"--package: the download of {package.Name} is damaged: it does not match {folder}{ChecksumFile}");
        }
    }
}
