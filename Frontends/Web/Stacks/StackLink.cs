namespace SwarmOrleans.Web.Stacks;

/// <summary>The address of a stack's page. A stack's name is a label, and so can be any text.</summary>
internal static class StackLink
{
    public static string Of(string stack) => $"/stacks/{Uri.EscapeDataString(stack)}";

    /// <summary>The name in a segment of a request's path, of which the server has decoded all but slashes.</summary>
    public static string NameIn(string segment) => segment.Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);
}
