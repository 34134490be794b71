using Orleans;

namespace SwarmOrleans.Silo.History;

/// <summary>A decision about a service, as managers of version 0.3.0 exchange it.</summary>
/// <param name="At">When.</param>
/// <param name="Text">What, and why.</param>
/// <param name="Count">How often, of equal ones of a batch.</param>
[GenerateSerializer, Immutable]
public sealed record Decision([property: Id(0)] DateTimeOffset At, [property: Id(1)] string Text, [property: Id(2)] int Count = 1)
{
    /// <summary>Its place among all decisions about the service, from 1 on.</summary>
    [Id(3)]
    public long Number { get; init; }
}
