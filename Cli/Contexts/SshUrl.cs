using System.Globalization;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>Parses <c>ssh://[USER@]HOST[:PORT][/SOCKET]</c>. No part can become an option of ssh or syntax of the remote shell.</summary>
internal static partial class SshUrl
{
    /// <summary>The arguments of <c>ssh</c>.</summary>
    /// <exception cref="FormatException">The URL is invalid.</exception>
    public static string[] ArgumentsOf(string url)
    {
        var match = Pattern().Match(url);
        if (!match.Success || (match.Groups["port"] is { Success: true } port && int.Parse(port.Value, CultureInfo.InvariantCulture) is 0 or > ushort.MaxValue))
        {
            throw new FormatException($"\"{url}\" must be ssh://[USER@]HOST[:PORT][/SOCKET], with letters, digits and . _ - in each part");
        }

        return
        [
            "-T", "-o", "ConnectTimeout=30", "-o", "ServerAliveInterval=15", .. Option("-l", "user"), .. Option("-p", "port"),
            "--", match.Groups["host"].Value, "swarmctl", .. Option("--socket", "socket"), "context", "dial-stdio",
        ];

        string[] Option(string flag, string part) => match.Groups[part].Success ? [flag, match.Groups[part].Value] : [];
    }

    [GeneratedRegex(@"\Assh://((?<user>\w[\w.@-]*)@)?((?<host>\w[\w.-]*)|\[(?<host>[0-9a-fA-F:.]+)\])(:(?<port>[0-9]{1,5}))?(/|(?<socket>/[\w./-]+))?\z")]
    private static partial Regex Pattern();
}
