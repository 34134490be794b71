namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses swap settings.</summary>
internal static class SwapValues
{
    public const long Unlimited = -1;

    public static long Size(string field, string text) => text == "-1" ? Unlimited : Sizes.Parse(field, text);

    /// <summary>Null for -1, which means the node's.</summary>
    public static long? Swappiness(string field, string text) => Quantities.Signed(field, text) switch
    {
        -1 => null,
        >= 0 and <= 100 and var value => value,
        _ => throw new InvalidValueException(field, text, "must be from 0 to 100, or -1"),
    };
}
