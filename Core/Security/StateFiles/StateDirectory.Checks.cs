using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

public sealed partial class StateDirectory
{
    /// <summary>Whether a state directory, which may be in use, is of the join token's cluster.</summary>
    /// <exception cref="FormatException">The token is malformed.</exception>
    public static bool MatchesToken(string path, string token)
    {
        var file = new StateDirectory(path, null).RootFile;
        return File.Exists(file) && JoinToken.Matches(token, File.ReadAllBytes(file));
    }

    /// <summary>Whether the path now leads to another state directory, as after a mount over it.</summary>
    public bool IsReplaced()
    {
        return _lockStatus is { } held
            && FileStatus.Of(_lock!.Name) is { } atPath
            && (held.Device != atPath.Device || held.Inode != atPath.Inode);
    }
}
