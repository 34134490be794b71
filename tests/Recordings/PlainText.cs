using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Recordings;

/// <summary>Takes out of a command's output what is another each time: ids, times, tokens, and how long things took.</summary>
internal static partial class PlainText
{
    private const int LongLine = 400;

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly (Regex What, string By)[] Replacements =
    [
        (Certificates(), "CERTIFICATE"), (Tokens(), "TOKEN"), (Keys(), "KEY"), (Digests(), "DIGEST"), (Times(), "TIME"), (Ages(), "AGO"),
        (Ids(), "ID"), (ShortIds(), "ID"), (TaskIds(), ".ID"), (Indexes(), "\"Index\":N"), (Nanoseconds(), "$1:N"), (Issuers(), "$1 BASE64"),
        (Versions(), "VERSION"), (Memory(), "MEMORY"), (Hashes(), "HASH"), (Processes(), "\"PID\": N"), (Counts(), "$1-N"), (Places(), "$1NODE"),
        (Slots(), ".N"), (Addresses(), "ADDRESS"), (Spaces(), " "),
    ];

    /// <summary>The lines that say something.</summary>
    public static IReadOnlyList<string> Lines(string text)
    {
        var spread = string.Join('\n', text.Replace("\r", "", StringComparison.Ordinal).Split('\n').Select(Spread));
        return [.. Users().Replace(Replacements.Aggregate(spread, (t, r) => r.What.Replace(t, r.By)), Sorted).Split('\n').Select(line => line.Trim()).Where(line => line.Length > 0 && !Progress().IsMatch(line))];
    }

    // Services are named in the order of their ids, which are random.
    private static string Sorted(Match names) => string.Join(", ", names.Value.Split(", ").Order(StringComparer.Ordinal));

    // Long JSON in one line is compared member by member.
    private static string Spread(string line)
    {
        if (line.Length < LongLine || line[0] is not ('{' or '['))
        {
            return line;
        }

        try
        {
            return JsonNode.Parse(line)!.ToJsonString(Indented);
        }
        catch (JsonException)
        {
            return line;
        }
    }

    [GeneratedRegex("-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----(\\\\n|\n)?", RegexOptions.Singleline)]
    private static partial Regex Certificates();

    [GeneratedRegex("(?<=is in use by the following services: ).+")]
    private static partial Regex Users();

    [GeneratedRegex("SWMTKN-[0-9a-z-]+")]
    private static partial Regex Tokens();

    [GeneratedRegex("SWMKEY-1-[A-Za-z0-9+/]+")]
    private static partial Regex Keys();

    [GeneratedRegex("sha256:[0-9a-f]{64}")]
    private static partial Regex Digests();

    [GeneratedRegex(@"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z| \+0000 (utc|UTC))")]
    private static partial Regex Times();

    [GeneratedRegex("(less than a second|about a minute|about an hour|\\d+ (seconds?|minutes?|hours?)) ago", RegexOptions.IgnoreCase)]
    private static partial Regex Ages();

    [GeneratedRegex(@"\b[0-9a-z]{25}\b")]
    private static partial Regex Ids();

    // Words are that long too, but have no digits.
    [GeneratedRegex(@"^[0-9a-z]{12}(?=\s)|\b(?=[a-z]*\d)[0-9a-z]{12}\b", RegexOptions.Multiline)]
    private static partial Regex ShortIds();

    [GeneratedRegex(@"\.[0-9a-z]{12}(?=@)")]
    private static partial Regex TaskIds();

    [GeneratedRegex("\"Index\": ?\\d+")]
    private static partial Regex Indexes();

    [GeneratedRegex("(\"time(?:Nano)?\"): ?\\d+")]
    private static partial Regex Nanoseconds();

    [GeneratedRegex("(\"CertIssuer(?:Subject|PublicKey)\":|Issuer (?:Subject|Public Key):)\\s*[^\\s,}]+")]
    private static partial Regex Issuers();

    // Of engines and their API.
    [GeneratedRegex(@"\b\d\d\.\d+\.\d+(-master|\+(dfsg|ds)\d*)|(?<=API version is )\d\.\d+")]
    private static partial Regex Versions();

    // Of machines, which have more of it than tasks ask for.
    [GeneratedRegex(@"\b\d+\.\d+GiB|\b\d{11}\b(?=,?$)", RegexOptions.Multiline)]
    private static partial Regex Memory();

    [GeneratedRegex(@"\b[0-9a-f]{64}\b")]
    private static partial Regex Hashes();

    [GeneratedRegex("\"PID\": ?\\d+")]
    private static partial Regex Processes();

    // What the tasks of the recording write.
    [GeneratedRegex(@"\b(line|err)-\d+")]
    private static partial Regex Counts();

    // Where a task runs is the scheduler's choice.
    [GeneratedRegex(@"(@|(?<=busybox:\S*\s+))(manager1|worker1|worker2)\b")]
    private static partial Regex Places();

    [GeneratedRegex(@"(?<=^(ID\s+)?(\\_ )?(TIME )?\w+)\.\d+(?=[\s.@])", RegexOptions.Multiline)]
    private static partial Regex Slots();

    // Those that networks gave.
    [GeneratedRegex(@"\b10\.(200|55|77)\.\d+\.\d+(?=/24|/20)/\d+")]
    private static partial Regex Addresses();

    [GeneratedRegex("[ \t]+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"^(overall progress|\d+/\d+:|[0-9a-zA-Z]+: *(new|pending|assigned|accepted|preparing|starting|running|complete)?$|verify: Waiting|job progress|active tasks|desired root digest|rotated |  rotated)")]
    private static partial Regex Progress();
}
