namespace SwarmOrleans.Contracts;

/// <summary>Which calls have spans: those by which users change something. Reads have none, since people and programs poll with them.</summary>
public static class TracedCalls
{
    private const string Control = "/docker.swarmkit.v1.Control/";

    /// <summary>The call's name in traces, like <c>CreateService</c>; null for a call without a span.</summary>
    /// <param name="method">Full name as gRPC spells it: <c>/package.Service/Method</c>.</param>
    public static string? NameOf(string method)
    {
        ArgumentNullException.ThrowIfNull(method);
        if (method is "/swarmorleans.v1.Stacks/DeployStack" or "/swarmorleans.v1.ReleaseControl/RollBackStack")
        {
            return method.Split('/')[^1];
        }

        if (!method.StartsWith(Control, StringComparison.Ordinal))
        {
            return null;
        }

        var name = method.AsSpan(Control.Length);
        return name.StartsWith("Get") || name.StartsWith("List") ? null : name.ToString();
    }
}
