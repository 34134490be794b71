namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>A row or a file that a client was told has been stored.</summary>
/// <param name="Number">It has no other item of its volume.</param>
/// <param name="Time">When it was stored.</param>
internal readonly record struct Item(int Number, DateTimeOffset Time);
