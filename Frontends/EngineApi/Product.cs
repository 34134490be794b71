namespace SwarmOrleans.EngineApi;

/// <summary>The product name and versions that the API reports.</summary>
internal static class Product
{
    public const string Name = "SwarmOrleans";

    /// <summary>The engine whose API is served: tools compare it as text, and wait for updates only from 17.06 on.</summary>
    public const string EngineVersion = "28.3.0";

    public static string Version { get; } = typeof(Product).Assembly.GetName().Version!.ToString(3);

    /// <summary>The <c>Server</c> header.</summary>
    public const string Header = $"Docker/{EngineVersion} (linux)";
}
