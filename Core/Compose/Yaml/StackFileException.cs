using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Compose.Yaml;

/// <summary>A stack file cannot be used; the message begins with file, line and column.</summary>
public sealed class StackFileException(SourceLocation location, string message) : Exception($"{location}: {message}")
{
    public SourceLocation Location => location;

    /// <summary>Runs a grammar, and adds the location to its error.</summary>
    internal static T At<T>(SourceLocation location, Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (InvalidValueException e)
        {
            throw new StackFileException(location, e.Message);
        }
    }
}
