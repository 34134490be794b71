namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>Test classes that saturate the machine, or that observe its latency, run while no other test does.</summary>
[CollectionDefinition(DisableParallelization = true)]
public sealed class Exclusive;
