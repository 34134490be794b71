namespace SwarmOrleans.Contracts;

internal static class Wildcards
{
    /// <summary>The wildcard name that covers a host; empty if none does.</summary>
    public static string Of(string? host)
    {
        var dot = host?.IndexOf('.', StringComparison.Ordinal) ?? -1;
        return dot > 0 ? $"*{host.AsSpan(dot)}" : "";
    }
}
