namespace SwarmOrleans.Compose.Yaml;

/// <summary>Where something stands in a stack file.</summary>
public sealed record Place(string File, long Line, long Column)
{
    public override string ToString() => $"{File}:{Line}:{Column}";
}
