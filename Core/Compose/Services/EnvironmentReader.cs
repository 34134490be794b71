using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Services;

/// <summary>The environment of a container: its files first, in their order, then the service's own variables, which win.</summary>
/// <param name="files">Files that the service names.</param>
/// <param name="valueOf">Variables here; null for one that is not set.</param>
internal sealed class EnvironmentReader(StackDirectory files, Func<string, string?> valueOf)
{
    private const int LargestFile = 1 << 20;

    /// <summary>In the order in which the stock client sends them: by the whole text.</summary>
    public IEnumerable<string> Read(MapReader service)
    {
        var variables = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var value in service.List("env_file", orOne: true))
        {
            var entry = value is StackMap ? service.MapOf("env_file", value) : null;
            var path = entry is null ? service.TextOf("env_file", value) : entry.Text("path") ?? throw new StackFileException(value.Location, "env_file: a path is required");
            var isRequired = entry?.Flag("required") ?? true;
            var isRaw = entry?.Text("format") == "raw";
            entry?.End();
            foreach (var (name, text) in ReadFile(value.Location, path, isRequired).Select(KeyValues.Split))
            {
                variables[name] = Fill(service, name, text);
                if (!isRaw && (text is ['"' or '\'', ..] || text.Contains(" #", StringComparison.Ordinal) || text.Contains("${", StringComparison.Ordinal)))
                {
                    service.Warnings.Note(value.Location, $"env_file: quotes, comments and ${{…}} stay in the value of {name}; \"swarmctl compose up\" reads {path} as Compose does");
                }
            }
        }

        foreach (var (name, text) in service.Pairs("environment"))
        {
            variables[name] = Fill(service, name, text);
        }

        return variables.Select(v => v.Value is null ? v.Key : $"{v.Key}={v.Value}").Order(StringComparer.Ordinal);
    }

    // A variable without a value takes its local value. If it is not set locally, only its name is passed on.
    private string? Fill(MapReader service, string name, string? text)
    {
        if (text?.Length == 0 && valueOf(name) is { Length: > 0 })
        {
            service.NoteCorrection(service.Location, $"environment: {name} stays empty although it is set here");
        }

        return text ?? valueOf(name);
    }

    private List<string> ReadFile(SourceLocation location, string path, bool isRequired)
    {
        try
        {
            return [.. new Grammars.Variables(valueOf).ParseFile("env_file", path, TextFiles.Decode("env_file", path, files.Read(path, LargestFile)))];
        }
        catch (FileNotFoundException) when (!isRequired)
        {
            return [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidValueException)
        {
            throw new StackFileException(location, $"env_file: {e.Message}");
        }
    }
}
