namespace SwarmOrleans.Compose.Grammars;

/// <summary>Permissions of files, in octal: <c>0440</c>.</summary>
internal static class FileModes
{
    private const uint MaxMode = 0xFFF;

    public static uint Parse(string field, string text) =>
        text.Length is > 0 and < 9 && text.All(c => c is >= '0' and <= '7') && Convert.ToUInt32(text, 8) is <= MaxMode and var mode
            ? mode
            : throw new InvalidValueException(field, text, "is not a file mode such as 1777");
}
