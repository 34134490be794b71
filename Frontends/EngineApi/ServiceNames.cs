namespace SwarmOrleans.EngineApi;

/// <summary>Names for services that are created without one.</summary>
internal sealed class ServiceNames(Random random)
{
    private static readonly string[] Qualities =
    [
        "agile", "amber", "brave", "bright", "calm", "clever", "crisp", "eager", "fair", "gentle", "golden", "happy", "keen", "kind", "lively", "lucid",
        "merry", "mild", "noble", "patient", "proud", "quick", "quiet", "sharp", "silver", "steady", "sunny", "swift", "tidy", "warm", "wise", "witty",
    ];

    private static readonly string[] People =
    [
        "adams", "babbage", "curie", "darwin", "dijkstra", "einstein", "euler", "faraday", "fermi", "franklin", "galileo", "gauss", "goodall", "hamilton",
        "hopper", "hypatia", "kepler", "lamarr", "lamport", "liskov", "lovelace", "meitner", "mendel", "newton", "noether", "pasteur", "planck", "ritchie",
        "shannon", "tesla", "turing", "wirth",
    ];

    public string Next()
    {
        lock (random)
        {
            return $"{Qualities[random.Next(Qualities.Length)]}_{People[random.Next(People.Length)]}{random.Next(10)}{random.Next(10)}";
        }
    }
}
