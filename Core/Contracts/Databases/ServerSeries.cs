using System.Text.RegularExpressions;

namespace SwarmOrleans.Contracts.Databases;

/// <summary>
/// The release series of a database server, as text such as <c>MYSQL_VERSION=8.4</c>. Servers of one series can read
/// each other's files. Pure.
/// </summary>
internal static partial class ServerSeries
{
    // The official images set these.
    private static readonly string[] Variables =
        ["PG_MAJOR", "MARIADB_VERSION", "MYSQL_VERSION", "MONGO_VERSION", "VALKEY_VERSION", "REDIS_VERSION"];

    /// <summary>Empty unless the container runs the server of an official image.</summary>
    /// <param name="spec">The container's spec.</param>
    /// <param name="environment">The container's variables, with those of its image.</param>
    public static string Of(ContainerSpec spec, IEnumerable<string> environment)
    {
        var ofImage = ServerCommands.VariablesOf([.. environment.Except(spec.Env)]);
        var name = Array.Find(Variables, ofImage.ContainsKey);
        return name is not null && DatabaseSpecs.MayRunServer(spec) ? Format(name, ofImage[name]) : "";
    }

    /// <summary>What a tag such as 8.4.2 says of the same product as a known version; empty for nothing.</summary>
    public static string OfTag(string tag, string known) => Format(known.Split('=')[0], tag);

    /// <summary>False for different products. A series such as 8 is as new as 8.4.</summary>
    public static bool IsOlder(string version, string other)
    {
        if (version.Split('=') is not [var name, var series] || !other.StartsWith($"{name}=", StringComparison.Ordinal))
        {
            return false;
        }

        var parts = series.Split('.').Zip(NumberOf(other).Split('.'));
        var (own, theirs) = parts.FirstOrDefault(part => part.First != part.Second);
        return int.TryParse(own, out var number) && int.TryParse(theirs, out var newer) && number < newer;
    }

    public static string NumberOf(string version) => version.Split('=')[^1];

    private static string Format(string name, string value) =>
        Series().Match(value) is { Success: true } match ? $"{name}={match.Groups[1].Value}" : "";

    // MariaDB's version begins with Debian's epoch.
    [GeneratedRegex(@"^(?:[0-9]+:)?([0-9]{1,4}(?:\.[0-9]{1,4})?)")]
    private static partial Regex Series();
}
