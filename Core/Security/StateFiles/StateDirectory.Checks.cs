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
        if (_lock is null)
        {
            return false;
        }

        // The runtime shows no inode numbers. The second reading rules out a change of the held file in between.
        var held = File.GetLastWriteTimeUtc(_lock.SafeFileHandle);
        var atPath = new FileInfo(_lock.Name);
        return atPath.Exists
            && atPath.LastWriteTimeUtc != held
            && File.GetLastWriteTimeUtc(_lock.SafeFileHandle) == held;
    }
}
