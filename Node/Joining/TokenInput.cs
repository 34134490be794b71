namespace SwarmOrleans.Daemon.Joining;

/// <summary>Reads a join token from standard input, since every local user can read a command line.</summary>
internal static class TokenInput
{
    /// <summary>The flag's value, or for "-" the first line of the input.</summary>
    /// <exception cref="FormatException">That line is empty.</exception>
    public static string Resolve(string flag, string value, TextReader input)
    {
        if (value != "-")
        {
            return value;
        }

        var token = input.ReadLine()?.TrimStart('\uFEFF').Trim();
        if (string.IsNullOrEmpty(token))
        {
            throw new FormatException($"{flag}: the first line of standard input must be the join token");
        }

        return token;
    }
}
