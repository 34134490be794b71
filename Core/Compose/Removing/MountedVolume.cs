using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Removing;

/// <summary>
/// A named volume that a service mounts. A name with a template stands for those of all slots and nodes.
/// </summary>
internal sealed class MountedVolume
{
    // Stand for the values that differ between tasks, while a template is expanded.
    private const ulong AnySlot = 918_273_645_546;
    private const string AnyText = "\u0001";

    private readonly Regex _names;

    private MountedVolume(ServiceSpec service, Mount mount)
    {
        Mount = mount;
        var task = new SwarmTask
        {
            Id = AnyText,
            NodeId = AnyText,
            ServiceId = AnyText,
            Slot = service.Replicated is null ? 0 : AnySlot,
            ServiceAnnotations = service.Annotations,
        };
        var platform = new Platform { Architecture = AnyText, Os = AnyText };
        var name = LocalMounts.SourceOf(mount, task, new NodeDescription { Hostname = AnyText, Platform = platform });
        var pattern = Regex.Escape(name)
            .Replace(AnySlot.ToString(CultureInfo.InvariantCulture), "[0-9]+", StringComparison.Ordinal)
            .Replace(AnyText, ".+", StringComparison.Ordinal);
        _names = new Regex($@"\A{pattern}\z", RegexOptions.NonBacktracking);
    }

    public Mount Mount { get; }

    /// <summary>Only the mount of a volume that the project defines has the stack's label.</summary>
    public bool IsExternal => Mount.VolumeOptions?.Labels.ContainsKey(StackNames.StackLabel) != true;

    public static List<MountedVolume> Of(IEnumerable<ServiceSpec> services) =>
    [
        .. from service in services
           from mount in service.Task.Container?.Mounts ?? []
           where mount is { Type: Mount.Types.Type.Volume, Source.Length: > 0 }
           select new MountedVolume(service, mount),
    ];

    public bool Matches(string volume) => _names.IsMatch(volume);
}
