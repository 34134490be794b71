namespace SwarmOrleans.Agent.Conditions;

/// <summary>Reads the kernel's files.</summary>
internal static class ProcFile
{
    /// <summary>Null if this kernel or namespace has no such file.</summary>
    public static string? Read(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
