using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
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
        var ofFiles = new DotEnv(valueOf, log: service.Warnings.Variables.Log);
        foreach (var value in service.List("env_file", orOne: true))
        {
            var entry = value is StackMap ? service.MapOf("env_file", value) : null;
            var path = entry is null ? service.TextOf("env_file", value) : entry.Text("path") ?? throw new StackFileException(value.Location, "env_file: a path is required");
            var isRequired = entry?.Flag("required") ?? true;
            var isRaw = entry?.Text("format") == "raw";
            entry?.End();
            var file = new ServiceEnvFile("env_file", files.PathOf(path), value.Location, service.Warnings)
            {
                IsRaw = true,
                Decrypts = entry?.Flag(SopsFile.DecryptKey),
            };
            var content = ReadFile(value.Location, path, isRequired && !file.IsReplaced);
            foreach (var (name, text) in file.AddTo(ofFiles, content, files.Files, valueOf))
            {
                NoteIfEmpty(service, name, text);
                if (!isRaw && (text is ['"' or '\'', ..] || text.Contains(" #", StringComparison.Ordinal) || text.Contains("${", StringComparison.Ordinal)))
                {
                    service.Warnings.Note(value.Location, $"env_file: quotes, comments and ${{…}} stay in the value of {name}; \"swarmctl compose up\" reads {path} as Compose does");
                }
            }
        }

        var own = service.Pairs("environment").ToList();
        ofFiles.UseAllExcept(own.Select(pair => pair.Name));
        var variables = ofFiles.Values.ToDictionary(pair => pair.Key, string? (pair) => pair.Value);
        foreach (var (name, text) in own)
        {
            NoteIfEmpty(service, name, text);

            // A variable without a value takes its local value. If it is not set locally, only its name is passed on.
            variables[name] = text ?? valueOf(name);
        }

        return variables.Select(v => v.Value is null ? v.Key : $"{v.Key}={v.Value}").Order(StringComparer.Ordinal);
    }

    private void NoteIfEmpty(MapReader service, string name, string? text)
    {
        if (text?.Length == 0 && service.Warnings.Variables.Log.Capture(() => valueOf(name)).Result is { Length: > 0 })
        {
            service.NoteCorrection(service.Location, $"environment: {name} stays empty although it is set here");
        }
    }

    private byte[]? ReadFile(SourceLocation location, string path, bool isRequired)
    {
        try
        {
            return files.Read(path, LargestFile);
        }
        catch (FileNotFoundException) when (!isRequired)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new StackFileException(location, $"env_file: {e.Message}");
        }
    }
}
