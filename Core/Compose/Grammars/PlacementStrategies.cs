using Strategy = SwarmOrleans.Contracts.Placement.Types.Strategy;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Parses the name of a placement strategy.</summary>
internal static class PlacementStrategies
{
    public static Strategy Parse(string field, string text) => text switch
    {
        "spread" => Strategy.Spread,
        "binpack" => Strategy.Binpack,
        "default" => Strategy.Default,
        _ => throw new InvalidValueException(field, text, "must be spread, binpack or default"),
    };
}
