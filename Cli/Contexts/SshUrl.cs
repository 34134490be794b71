using System.Text.RegularExpressions;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Utilities.Ssh;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>Parses <c>ssh://[USER@]HOST[:PORT][/SOCKET]</c>. No part can become an option of ssh or syntax of the remote shell.</summary>
internal static class SshUrl
{
    /// <summary>For a URL that the user has not chosen, whatever their configuration says of new hosts.</summary>
    public static readonly string[] StrictOptions = ["-o", "StrictHostKeyChecking=ask", "-o", "ForwardAgent=no"];

    private const string Scheme = "ssh://";

    /// <summary>The arguments of <c>ssh</c> that connect to the control socket.</summary>
    /// <exception cref="FormatException">The URL is invalid.</exception>
    public static string[] ArgumentsOf(string url) =>
        [.. LoginOf(url), "swarmctl", .. Option(Parse(url), "--socket", "socket"), "context", "dial-stdio"];

    /// <summary>The arguments of <c>ssh</c> before the remote command.</summary>
    /// <exception cref="FormatException">The URL is invalid.</exception>
    public static string[] LoginOf(string url)
    {
        var match = Parse(url);
        return
        [
            "-T", "-o", "ConnectTimeout=30", "-o", "ServerAliveInterval=15", "-o", "RemoteCommand=none",
            .. Option(match, "-l", "user"), .. Option(match, "-p", "port"),
            "--", match.Groups["host"].Value,
        ];
    }

    /// <summary>The URL of a destination, which may lack the scheme.</summary>
    /// <exception cref="CommandException">The destination is invalid.</exception>
    public static string Of(string destination)
    {
        var url = Scheme + NameOf(destination);
        try
        {
            Parse(url);
            return url;
        }
        catch (FormatException)
        {
            throw new CommandException(
                $"\"{destination}\" must be [USER@]HOST[:PORT], with letters, digits and . _ - in each part, "
                + "and an IPv6 address in brackets");
        }
    }

    public static string NameOf(string url) =>
        url.StartsWith(Scheme, StringComparison.Ordinal) ? url[Scheme.Length..] : url;

    private static string[] Option(Match match, string flag, string part) =>
        match.Groups[part].Success ? [flag, match.Groups[part].Value] : [];

    private static Match Parse(string url) =>
        SshUrlSyntax.Parse(url) ?? throw new FormatException($"\"{url}\" must be {SshUrlSyntax.Rule}");
}
