using System.Globalization;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>The version in a state directory's <c>format</c> file. A release reads every format up to its own and refuses newer ones.</summary>
internal static class StateFormat
{
    /// <summary>
    /// The format that this release writes. Increment it for any change that earlier releases would misread.
    /// 1: has no file. 2: long log entries lie in parts. 3: the store has tables for local volumes.
    /// 4: tasks can be lost, volumes have identities, and the store has tables for releases, notifications
    /// and off-site backups. 5: the store has a table for the order of deployments. 6: and one for variables.
    /// </summary>
    public const int Current = 6;

    private const int First = 1;

    /// <exception cref="InvalidDataException">A newer program has written the state.</exception>
    public static void Check(string directory)
    {
        if (Read(directory) is var format && format > Current)
        {
            throw new InvalidDataException(
                $"state directory {directory} has format {format}, and this version reads formats {First} to {Current}: a newer version has written it. Install that one again");
        }
    }

    /// <summary>Checks the state, and notes that this program writes to it.</summary>
    /// <exception cref="InvalidDataException">A newer program has written the state, or it needs macvlan.</exception>
    public static void Claim(string directory)
    {
        Check(directory);
        RequireNoMacvlan(directory);
        if (Read(directory) == Current)
        {
            return;
        }

        try
        {
            DurableFile.Replace(
                FileOf(directory), Encoding.ASCII.GetBytes(Current.ToString(CultureInfo.InvariantCulture)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
        }
        catch (IOException)
        {
            // A full disk must not keep a node from starting: the next start notes it.
        }
    }

    /// <summary>Forgets it, with the rest of the state.</summary>
    public static void Erase(string directory) => File.Delete(FileOf(directory));

    // Until a node is converted, this file lists the parent devices of its macvlan networks as "ip -batch" lines.
    private static void RequireNoMacvlan(string directory)
    {
        var devices = Path.Combine(directory, "worker", "network-devices");
        if (File.Exists(devices) && File.ReadAllText(devices).Contains("link add ", StringComparison.Ordinal))
        {
            throw new InvalidDataException($"this node cannot start: {OldVersions.Macvlan}");
        }
    }

    private static int Read(string directory)
    {
        var text = File.Exists(FileOf(directory)) ? File.ReadAllText(FileOf(directory)).Trim('\0', '\n', ' ') : "";

        // After a power failure a file can be there without its content.
        return text.Length == 0 ? First
            : int.TryParse(text, CultureInfo.InvariantCulture, out var format) ? format
            : throw new InvalidDataException($"{FileOf(directory)} is damaged: it must hold a number");
    }

    private static string FileOf(string directory) => Path.Combine(directory, "format");
}
