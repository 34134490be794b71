namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>The trait that takes a test out of the gate, into another tier of tests/README.md.</summary>
internal static class Tier
{
    public const string Trait = "Tier";
    public const string Fast = "Fast";
    public const string Extended = "Extended";
}
