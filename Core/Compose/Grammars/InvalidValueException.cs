namespace SwarmOrleans.Compose.Grammars;

/// <summary>A value that does not have the form of its field.</summary>
/// <param name="field">Where the value stands: a flag, or the path of a key in a file.</param>
/// <param name="value">The value, or the part of it that is wrong.</param>
/// <param name="rule">Says what is wrong, after the value: "is not a port".</param>
internal sealed class InvalidValueException(string field, string value, string rule) : Exception($"{field}: \"{value}\" {rule}");
