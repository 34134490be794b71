using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Compose.Stacks;

namespace SwarmOrleans.Compose.Projects;

/// <summary>The names that a project's services and networks have in the swarm.</summary>
public static class ProjectNames
{
    /// <summary>The top-level key that names a project's environment.</summary>
    public const string EnvironmentKey = "x-swarmorleans-environment";

    private const int MaxLength = 63;
    private const int MaxFileLength = 64;
    private const int HashLength = 6;

    /// <summary>The name of the service that the files call <paramref name="key"/>.</summary>
    public static string Service(string project, string key) => Fit(StackNames.Scoped(project, key));

    /// <summary>The key that a word is, or whose service it names; else the word.</summary>
    internal static string KeyOf(Project project, string word) => project.Services.All.Contains(word)
        ? word
        : project.Services.All.FirstOrDefault(key => Service(project.Name, key) == word, word);

    /// <summary>Like <see cref="Fit"/>, for a secret or config, whose name may have dots.</summary>
    public static string FitFile(string name)
    {
        var isAccepted = name.Length is > 0 and <= MaxFileLength
            && char.IsAsciiLetterOrDigit(name[0])
            && char.IsAsciiLetterOrDigit(name[^1])
            && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.');
        return isAccepted ? name : Fit(name);
    }

    /// <summary>
    /// A name that the swarm accepts stays as it is. Any other is cleaned and cut, and a hash keeps it unique.
    /// </summary>
    public static string Fit(string name)
    {
        var clean = string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) || c == '_' ? c : '-'));
        clean = clean.Trim('-', '_');
        if (clean == name && name.Length <= MaxLength)
        {
            return name;
        }

        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)))[..HashLength];
        return $"{clean[..Math.Min(clean.Length, MaxLength - HashLength - 1)]}-{hash}".TrimStart('-');
    }
}
