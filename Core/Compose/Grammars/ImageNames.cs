namespace SwarmOrleans.Compose.Grammars;

/// <summary>Names of images as Docker's clients store them: short, and with a tag.</summary>
internal static class ImageNames
{
    private const string Hub = "docker.io/";
    private const string OldHub = "index.docker.io/";
    private const string Official = "library/";
    private const int IdLength = 64;

    /// <summary><c>docker.io/library/redis</c> is <c>redis:latest</c>. The id of an image stays as it is.</summary>
    public static string Familiar(string image)
    {
        if (image.Length == IdLength && image.All(char.IsAsciiHexDigitLower))
        {
            return image;
        }

        var prefix = image.StartsWith(Hub, StringComparison.Ordinal) ? Hub : image.StartsWith(OldHub, StringComparison.Ordinal) ? OldHub : "";
        var name = image[prefix.Length..];

        // A name of Docker Hub alone: "library/x" of another registry is another image.
        if (name.StartsWith(Official, StringComparison.Ordinal) && !name.AsSpan(Official.Length).Contains('/'))
        {
            name = name[Official.Length..];
        }

        var isTagged = name.Contains('@', StringComparison.Ordinal) || name.AsSpan(name.LastIndexOf('/') + 1).Contains(':');
        return isTagged ? name : $"{name}:latest";
    }
}
