using System.Text.Json;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Recordings;

/// <summary>
/// Makes a recording from files of recorded exchanges, one file a command: the first line has the command and its outcome, each further one a request with
/// its answer.
/// </summary>
internal static partial class Import
{
    public static Recording From(string directory, string recordedNetwork, string network)
    {
        var (steps, exchanges) = (new List<Step>(), new List<Exchange>());
        foreach (var file in Directory.EnumerateFiles(directory, "*.jsonl").Where(f => Number().IsMatch(Path.GetFileName(f))).Order(StringComparer.Ordinal))
        {
            var lines = File.ReadLines(file).Select(line => JsonElement.Parse(line.Replace(recordedNetwork, network, StringComparison.Ordinal))).ToList();
            var own = lines.Skip(1).Select(Read).ToList();
            exchanges.AddRange(own);
            steps.Add(new Step(
                Number().Replace(Path.GetFileNameWithoutExtension(file), ""),
                Text(lines[0], "node") is { Length: > 0 } node ? node : "manager",
                Text(lines[0], "command"),
                lines[0].GetProperty("exitCode").GetInt32(),
                PlainText.Lines(Text(lines[0], "stdout")),
                PlainText.Lines(Text(lines[0], "stderr")),
                [.. own.Select(e => e.Call).Distinct().Order(StringComparer.Ordinal)],
                lines[0].TryGetProperty("interruptedAfterMs", out var after) && after.ValueKind == JsonValueKind.Number ? after.GetInt32() : 0));
        }

        return new Recording(steps, Exchange.Answers(exchanges));
    }

    private static Exchange Read(JsonElement line)
    {
        var (request, response) = (line.GetProperty("request"), line.GetProperty("response"));
        return new Exchange(Text(request, "method"), Text(request, "target"), response.GetProperty("status").GetInt32(), Text(response, "body"));
    }

    private static string Text(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString()! : "";

    [GeneratedRegex(@"^\d+-")]
    private static partial Regex Number();
}
