using System.CommandLine;
using SwarmOrleans.Compose.Variables;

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
        var contents = await ArgumentFiles.ReadAsync(globals, result.GetValue(_files)!, cancellationToken);
        var (files, missing) = (VariableFiles(result, contents[0].File), new HashSet<string>(StringComparer.Ordinal));
        var variables = await ArgumentFiles.ReadVariablesAsync(globals, new DotEnv(Environment.GetEnvironmentVariable, missing), files, cancellationToken);
        return new StackSource(contents, files, variables.Values, missing);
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
}

/// <summary>The stack files' contents and their variables.</summary>
/// <param name="Contents">Stack files.</param>
/// <param name="VariableFiles">Files that the variables are from.</param>
/// <param name="Variables">Those of the files.</param>
/// <param name="Missing">The unset variables that those files refer to.</param>
internal sealed record StackSource(
    IReadOnlyList<(string File, byte[] Content)> Contents, IReadOnlyList<string> VariableFiles, IReadOnlyDictionary<string, string> Variables, IReadOnlyCollection<string> Missing)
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
