namespace SwarmOrleans.Silo.Serving;

/// <summary>Opt-in to stale reads: the caller sends a header, and a trailer of the same name marks a stale response.</summary>
public sealed class StaleRead
{
    /// <summary>Name of both.</summary>
    public const string Header = "swarm-stale-read";

    private static readonly AsyncLocal<StaleRead?> Calling = new();

    /// <summary>The call that is being answered, if it is one.</summary>
    public static StaleRead? Current => Calling.Value;

    /// <summary>The answer is made of what this manager knew when it lost its leader.</summary>
    public bool Happened { get; set; }

    /// <summary>The time since this manager lost its leader, or since it started without one.</summary>
    public TimeSpan MinimumAge { get; set; }

    /// <summary>From here on, for the calling method and what it calls.</summary>
    public static StaleRead Begin() => Calling.Value = new StaleRead();
}
