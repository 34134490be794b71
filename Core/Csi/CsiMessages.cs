using SwarmOrleans.Contracts;
using Mode = SwarmOrleans.Csi.V1.VolumeCapability.Types.AccessMode.Types.Mode;
using Sharing = SwarmOrleans.Contracts.VolumeAccessMode.Types.Sharing;

namespace SwarmOrleans.Csi;

/// <summary>Converts between the swarm's messages and CSI's.</summary>
public static class CsiMessages
{
    /// <summary>Resolves a volume's secret references to the map that plugins take.</summary>
    /// <exception cref="CsiException">A secret is missing.</exception>
    public static Dictionary<string, string> Secrets(IEnumerable<VolumeSecret> references, Func<string, Secret?> find) => references.DistinctBy(r => r.Key)
        .ToDictionary(r => r.Key, r => find(r.Secret)?.Spec.Data.ToStringUtf8() ?? throw new CsiException($"secret {r.Secret} not found"));

    /// <summary>The access mode and type (CSI-7).</summary>
    internal static V1.VolumeCapability Capability(VolumeAccessMode access)
    {
        var mode = new V1.VolumeCapability.Types.AccessMode
        {
            Mode = (access.IsExclusive(), access.Sharing) switch
            {
                (true, Sharing.ReadOnly) => Mode.SingleNodeReaderOnly,
                (true, _) => Mode.SingleNodeWriter,
                (false, Sharing.ReadOnly) => Mode.MultiNodeReaderOnly,
                (false, Sharing.OneWriter) => Mode.MultiNodeSingleWriter,
                (false, _) => Mode.MultiNodeMultiWriter,
            },
        };
        return access.Mount is { } mount
            ? new V1.VolumeCapability { AccessMode = mode, Mount = new() { FsType = mount.FsType, MountFlags = { mount.MountFlags } } }
            : new V1.VolumeCapability { AccessMode = mode, Block = new() };
    }

    // The docker CLI sends empty ranges and requirements, which CSI forbids.
    internal static V1.CreateVolumeRequest Creation(VolumeSpec spec, IDictionary<string, string> secrets) => new()
    {
        Name = spec.Annotations.Name,
        Parameters = { spec.Driver.Options },
        Secrets = { secrets },
        VolumeCapabilities = { Capability(spec.AccessMode) },
        CapacityRange = spec.CapacityRange is { } range and not { RequiredBytes: 0, LimitBytes: 0 }
            ? new() { RequiredBytes = range.RequiredBytes, LimitBytes = range.LimitBytes }
            : null,
        AccessibilityRequirements = spec.AccessibilityRequirements is { } wanted and not { Requisite.Count: 0, Preferred.Count: 0 }
            ? new() { Requisite = { wanted.Requisite.Select(ToCsi) }, Preferred = { wanted.Preferred.Select(ToCsi) } }
            : null,
    };

    internal static VolumeInfo Info(V1.Volume volume) => new()
    {
        VolumeId = volume.VolumeId,
        CapacityBytes = volume.CapacityBytes,
        VolumeContext = { volume.VolumeContext },
        AccessibleTopology = { volume.AccessibleTopology.Select(FromCsi) },
    };

    internal static Topology FromCsi(V1.Topology topology) => new() { Segments = { topology.Segments } };

    private static V1.Topology ToCsi(Topology topology) => new() { Segments = { topology.Segments } };
}
