using System.Text.RegularExpressions;

namespace SwarmOrleans.Restic;

/// <summary>The restic on the PATH. Its version is read again when its file changes.</summary>
internal sealed partial record ResticProgram(string Path, DateTime WrittenAt, Version Version)
{
    private const string Advice = "install restic 0.14 or later";

    private static ResticProgram? Known { get; set; }

    public bool CanRestoreSparse => Version >= new Version(0, 15);

    public bool CanRepairPacks => Version >= new Version(0, 17);

    /// <exception cref="ResticException">There is none that can be used.</exception>
    public static async Task<ResticProgram> FindAsync(CancellationToken cancellationToken)
    {
        if (Programs.Find("restic") is not { } path)
        {
            throw new ResticException(ResticError.NotInstalled, $"restic is not installed on this machine; {Advice}");
        }

        var writtenAt = File.GetLastWriteTimeUtc(File.ResolveLinkTarget(path, true)?.FullName ?? path);
        if (Known is { } known && known.Path == path && known.WrittenAt == writtenAt)
        {
            return known;
        }

        var program = Of(path, writtenAt, await Programs.TryAsync([path, "version"], cancellationToken) ?? "");
        Known = program;
        return program;
    }

    /// <summary>Reads the output of <c>restic version</c>.</summary>
    public static ResticProgram Of(string path, DateTime writtenAt, string output)
    {
        if (!Version.TryParse(VersionNumber().Match(output).Value, out var version))
        {
            throw new ResticException(ResticError.NotInstalled, $"{path} does not print its version; {Advice}");
        }

        if (version < new Version(0, 14))
        {
            throw new ResticException(
                ResticError.NotInstalled, $"restic {version} on this machine is too old; {Advice}");
        }

        return new ResticProgram(path, writtenAt, version);
    }

    [GeneratedRegex(@"[0-9]+\.[0-9]+(\.[0-9]+)?")]
    private static partial Regex VersionNumber();
}
