namespace SwarmOrleans.Contracts;

/// <summary>The protocol level that a node needs to run a service: the lowest that has all its settings.</summary>
public static class SpecLevels
{
    /// <summary>For tests: one more setting, in the current call only.</summary>
    internal static readonly AsyncLocal<LeveledSetting?> TestSetting = new();

    // A setting of the oldest level is listed only if a stock Docker engine would ignore it. A setting of a later level
    // is always listed, because managers of the level before would ignore it too.
    private static readonly LeveledSetting[] Settings =
    [
        new(1, "HTTP routes", spec => spec.Endpoint?.RouteTransport == RouteTransport.Overlay),
        new(1, "one-off tasks", spec => spec.Task?.OneOff is not null),
        new(1, "Compose projects", HasShippedFiles),
        new(1, "images from the swarm's image store", spec => SwarmImage.IsNamedBy(spec.Task?.Container?.Image)),
        new(1, "restart in place", spec => spec.Task?.Restart is { InPlace: true }),
        new(1, "the task's address in a variable", spec => spec.Task?.Container?.AddressEnv.Length > 0),
        new(1, "secrets as environment variables", spec => spec.Task?.Container?.SecretEnv.Count > 0),
        new(1, "ports with a host address", spec => spec.Endpoint?.Ports.Any(port => port.HostIp.Length > 0) == true),
        new(1, "host access", spec => spec.Task?.Container?.HostAccess is not null),
        new(1, "a /dev/shm size", spec => spec.Task?.Container?.ShmSize > 0),
        new(1, "a pull policy", HasPullPolicy),
    ];

    /// <summary>The spec's level; <see cref="ProtocolLevels.Engine"/> for null.</summary>
    public static uint Of(ServiceSpec? spec) => UsedBy(spec).Select(setting => setting.Level).DefaultIfEmpty().Max();

    /// <summary>Names the spec's settings that a node of that level would ignore; empty if there is none.</summary>
    public static string SettingsAbove(uint level, ServiceSpec? spec) =>
        string.Join(", ", UsedBy(spec).Where(setting => setting.Level > level).Select(setting => setting.Name));

    private static IEnumerable<LeveledSetting> UsedBy(ServiceSpec? spec)
    {
        var known = TestSetting.Value is { } added ? Settings.Append(added) : Settings;
        return spec is null ? [] : known.Where(setting => setting.IsUsedBy(spec));
    }

    private static bool HasShippedFiles(ServiceSpec spec) =>
        spec.Task?.Container?.Secrets.Any(secret => ShippedArchive.Of(secret) is not null) == true;

    private static bool HasPullPolicy(ServiceSpec spec) =>
        spec.Task?.Container is { PullPolicy: not ContainerSpec.Types.PullPolicy.Default };
}

/// <summary>A setting of services, and the first protocol level that has it.</summary>
internal sealed record LeveledSetting(uint Level, string Name, Func<ServiceSpec, bool> IsUsedBy);
