namespace SwarmOrleans.Contracts;

/// <summary>The service labels that stand for settings.</summary>
public static class SettingLabels
{
    /// <summary>The beginning of each such label's key.</summary>
    public const string Prefix = "swarmorleans.";
}
