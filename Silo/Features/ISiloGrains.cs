using Orleans;

namespace SwarmOrleans.Silo.Features;

/// <summary>The way to grains for code outside the silo, which starts late and may restart.</summary>
internal interface ISiloGrains
{
    /// <summary>Null while the silo is down.</summary>
    IGrainFactory? Grains { get; }

    /// <summary>Null until the silo is active.</summary>
    IClusterClient? UsageClient { get; }
}
