namespace SwarmOrleans.Compose.Yaml;

/// <summary>A file, line and column in a stack file.</summary>
public sealed record SourceLocation(string File, long Line, long Column)
{
    public override string ToString() => $"{File}:{Line}:{Column}";
}
