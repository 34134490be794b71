namespace SwarmOrleans.Compose.Yaml;

/// <summary>A stack file cannot be used; the message begins with file, line and column.</summary>
public sealed class StackFileException(Place place, string message) : Exception($"{place}: {message}")
{
    public Place Place => place;
}
