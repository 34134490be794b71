namespace SwarmOrleans.Compose.Grammars;

/// <summary>An environment variable with the value of a secret: <c>NAME[=TARGET]</c>.</summary>
internal static class SecretVariables
{
    public static string Parse(string field, string text) => text.Split('=', 2) switch
    {
        [{ Length: > 0 } name] => $"{name}={name}",
        [{ Length: > 0 }, { Length: > 0 }] => text,
        _ => throw new InvalidValueException(field, text, "must be NAME or NAME=TARGET, where TARGET is the target of one of the service's secrets"),
    };
}
