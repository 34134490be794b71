namespace SwarmOrleans.Compose.Yaml;

/// <summary>A stack file cannot be used; the message begins with file, line and column.</summary>
public sealed class StackFileException(SourceLocation location, string message) : Exception($"{location}: {message}")
{
    public SourceLocation Location => location;
}
