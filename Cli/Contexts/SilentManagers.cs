using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>What the user is told when none of a context's machines answers. Pure.</summary>
internal static partial class SilentManagers
{
    public const string WayOut =
        "If the machines of all managers are lost for good, recover the swarm from its backups; "
        + "see: swarmctl cluster recover --help";

    private const string Advice =
        "No manager answers. First check this computer's connection, and whether the machines are on.\n" + WayOut;

    /// <summary>Adds advice, unless some machine has answered, as by refusing a login.</summary>
    /// <param name="cause">The error of one manager, or a line for each that begins with its name.</param>
    public static string Explain(string cause)
    {
        var causes = ManagerLine().Split(cause).Where(text => !string.IsNullOrWhiteSpace(text));
        return causes.All(text => Silence().IsMatch(text)) ? $"{cause}\n{Advice}" : cause;
    }

    [GeneratedRegex(@"\n  (?=\S+: )")]
    private static partial Regex ManagerLine();

    // Of ssh, and of .NET's sockets. A missing control socket is refused too, but on a machine that runs.
    [GeneratedRegex(
        @"\A(?!.*control socket).*(timed out|No route to host|is unreachable|is down|Could not resolve|"
        + "Name or service not known|Connection refused|actively refused|did not properly respond)",
        RegexOptions.IgnoreCase | RegexOptions.Singleline)]
    private static partial Regex Silence();
}
