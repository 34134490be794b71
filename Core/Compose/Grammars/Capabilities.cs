namespace SwarmOrleans.Compose.Grammars;

/// <summary>Names of kernel capabilities, in any case and with or without <c>CAP_</c>.</summary>
internal static class Capabilities
{
    /// <summary>Stands for all capabilities.</summary>
    public const string All = "ALL";

    public static string Parse(string field, string text)
    {
        var name = text.Trim().ToUpperInvariant();
        return name.Length == 0 || !name.All(c => char.IsAsciiLetterOrDigit(c) || c == '_') ? throw new InvalidValueException(field, text, "is not a capability such as NET_ADMIN")
            : name == All || name.StartsWith("CAP_", StringComparison.Ordinal) ? name
            : $"CAP_{name}";
    }
}
