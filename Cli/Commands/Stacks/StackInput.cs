using System.CommandLine;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>The stack files and variables that a command is given.</summary>
internal sealed class StackInput
{
    private const string DefaultVariables = ".env";

    private readonly Option<string[]> _files = new("--compose-file", "-c")
    {
        Description = "Compose file, or - for standard input; several files are merged in order",
        Required = true,
    };

    private readonly Option<string[]> _variables = new("--env-file")
    {
        Description = "file of variables for interpolation; .env next to the stack file by default. The environment takes precedence",
    };

    private readonly Option<bool> _noVariables = new("--no-env-file") { Description = "do not read the .env file" };

    public void AddTo(Command command)
    {
        command.Add(_files);
        command.Add(_variables);
        command.Add(_noVariables);
    }

    /// <summary>Reads the files.</summary>
    /// <exception cref="CommandException">One of them cannot be read.</exception>
    public async Task<StackSource> ReadAsync(GlobalOptions globals, ParseResult result, CancellationToken cancellationToken)
    {
        var contents = new List<(string File, byte[] Content)>();
        foreach (var file in result.GetValue(_files)!)
        {
            contents.Add((file, await ReadAsync(globals, file, cancellationToken)));
        }

        var variables = new Dictionary<string, string>(StringComparer.Ordinal);
        var files = VariableFiles(result, contents[0].File);
        foreach (var file in files)
        {
            foreach (var (name, value) in DotEnv.Parse(file, TextFiles.Decode("--env-file", file, await ReadAsync(globals, file, cancellationToken))))
            {
                variables[name] = value;
            }
        }

        return new StackSource(contents, files, variables);
    }

    private string[] VariableFiles(ParseResult result, string stackFile)
    {
        if (result.GetValue(_variables) is { Length: > 0 } given)
        {
            return given;
        }

        var beside = new StackFiles().PathOf(stackFile, DefaultVariables);
        return !result.GetValue(_noVariables) && File.Exists(beside) ? [beside] : [];
    }

    private static async Task<byte[]> ReadAsync(GlobalOptions globals, string file, CancellationToken cancellationToken)
    {
        if (file != StackFiles.StandardInput)
        {
            try
            {
                return new StackFiles().Read(file, YamlFile.LargestFile);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new CommandException(e.Message);
            }
        }

        // One byte more than may be read: a larger input is refused for its size, however large it is.
        using var input = globals.OpenInput();
        var content = new byte[YamlFile.LargestFile + 1];
        var length = await input.ReadAtLeastAsync(content, content.Length, throwOnEndOfStream: false, cancellationToken);
        return content[..length];
    }
}

/// <summary>The stack files' contents and their variables.</summary>
/// <param name="Contents">Stack files.</param>
/// <param name="VariableFiles">Files that the variables are from.</param>
/// <param name="Variables">Those of the files.</param>
internal sealed record StackSource(
    IReadOnlyList<(string File, byte[] Content)> Contents, IReadOnlyList<string> VariableFiles, IReadOnlyDictionary<string, string> Variables)
{
    /// <summary>A variable of the shell, else of the files; null when it is not set.</summary>
    public string? ValueOf(string name) => Environment.GetEnvironmentVariable(name) ?? Variables.GetValueOrDefault(name);

    /// <summary>Says which variables came from files, not what they hold.</summary>
    public void Report(TextWriter error, IEnumerable<string> used)
    {
        var taken = used.Where(v => Environment.GetEnvironmentVariable(v) is null && Variables.ContainsKey(v)).Order(StringComparer.Ordinal).ToList();
        if (taken.Count > 0)
        {
            error.WriteLine($"Variables from {string.Join(", ", VariableFiles)}: {string.Join(", ", taken)}");
        }
    }
}
