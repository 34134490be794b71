using Orleans;

namespace SwarmOrleans.Silo.Features;

/// <summary>The way to grains for code outside the silo, which starts late and may restart.</summary>
internal interface ISiloGrains
{
    /// <summary>Null while the silo is down.</summary>
    IGrainFactory? Grains { get; }

    /// <summary>Also null while a manager of an earlier release may host the grains of usage samples.</summary>
    IClusterClient? UsageClient { get; }
}
