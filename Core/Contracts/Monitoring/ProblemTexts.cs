namespace SwarmOrleans.Contracts;

/// <summary>The words in which every front end shows a problem.</summary>
public static class ProblemTexts
{
    /// <summary>In a cause, what follows this comes from a task, and can quote its command line.</summary>
    public const string TaskError = "; last error: ";

    /// <summary>Such as <c>service shop_web</c>.</summary>
    public static string Title(this ProblemObject item)
    {
        ArgumentNullException.ThrowIfNull(item);
        return $"{item.Type.ToString().ToLowerInvariant()} {item.Name}".TrimEnd();
    }

    /// <summary>Such as <c>critical</c>.</summary>
    public static string Word(this Problem.Types.Severity severity) => severity.ToString().ToLowerInvariant();

    /// <summary>A cause without the text that came from a task.</summary>
    public static string WithoutTaskError(string cause)
    {
        ArgumentNullException.ThrowIfNull(cause);
        var start = cause.IndexOf(TaskError, StringComparison.Ordinal);
        return start < 0 ? cause : $"{cause[..start]} (error redacted)";
    }
}
