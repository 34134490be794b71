using SwarmOrleans.Compose.Variables;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>The files that a stack file names.</summary>
public interface IStackFiles
{
    /// <summary>The whole path of a file or directory, seen from the directory of a stack file.</summary>
    string PathOf(string stackFile, string path);

    /// <summary>The content of an ordinary file.</summary>
    /// <param name="path">Its whole path.</param>
    /// <param name="limit">A larger one is refused.</param>
    /// <exception cref="IOException">It is missing, no ordinary file, or too large.</exception>
    byte[] Read(string path, int limit);

    /// <summary>The plain content of an encrypted file.</summary>
    /// <param name="file">The file.</param>
    /// <param name="format">As in <c>sops --output-type</c>.</param>
    /// <exception cref="IOException">It cannot be decrypted.</exception>
    byte[] Decrypt(SopsFile file, string format) => throw new IOException("only swarmctl decrypts SOPS files");
}
