using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Container specs.</summary>
internal static class ContainerMappings
{
    private static readonly EnumNames<ContainerSpec.Types.Isolation> Isolations = new(
        word => $"invalid Isolation: \"{word}\"",
        (ContainerSpec.Types.Isolation.Default, "default"),
        (ContainerSpec.Types.Isolation.Process, "process"),
        (ContainerSpec.Types.Isolation.Hyperv, "hyperv"));

    private static readonly JsonMapping<HealthConfig> Health = new JsonMapping<HealthConfig>()
        .Texts("Test", h => h.Test)
        .Duration("Interval", h => h.Interval, (h, v) => h.Interval = v)
        .Duration("Timeout", h => h.Timeout, (h, v) => h.Timeout = v)
        .Duration("StartPeriod", h => h.StartPeriod, (h, v) => h.StartPeriod = v)
        .Duration("StartInterval", h => h.StartInterval, (h, v) => h.StartInterval = v).Since(44)
        .Number("Retries", h => h.Retries, (h, v) => h.Retries = checked((int)Math.Clamp(v, int.MinValue, int.MaxValue)));

    private static readonly JsonMapping<ContainerSpec.Types.DNSConfig> Dns = new JsonMapping<ContainerSpec.Types.DNSConfig>()
        .Texts("Nameservers", d => d.Nameservers)
        .Texts("Search", d => d.Search)
        .Texts("Options", d => d.Options);

    private static readonly JsonMapping<ContainerSpec.Types.Ulimit> Ulimit = new JsonMapping<ContainerSpec.Types.Ulimit>()
        .Text("Name", u => u.Name, (u, v) => u.Name = v, always: true)
        .Number("Hard", u => u.Hard, (u, v) => u.Hard = v, always: true)
        .Number("Soft", u => u.Soft, (u, v) => u.Soft = v, always: true);

    /// <summary>The spec of a container.</summary>
    public static JsonMapping<ContainerSpec> Spec { get; } = new JsonMapping<ContainerSpec>()
        .Text("Image", c => c.Image, (c, v) => c.Image = v)
        .Map("Labels", c => c.Labels)
        .Texts("Command", c => c.Command)
        .Texts("Args", c => c.Args)
        .Text("Hostname", c => c.Hostname, (c, v) => c.Hostname = v)
        .Texts("Env", c => c.Env)
        .Text("Dir", c => c.Dir, (c, v) => c.Dir = v)
        .Text("User", c => c.User, (c, v) => c.User = v)
        .Texts("Groups", c => c.Groups)
        .Object("Privileges", PrivilegeMappings.Privileges, c => c.Privileges, (c, v) => c.Privileges = v)
        .OptionalFlag("Init", c => c.Init, (c, v) => c.Init = v)
        .Text("StopSignal", c => c.StopSignal, (c, v) => c.StopSignal = v)
        .Flag("TTY", c => c.Tty, (c, v) => c.Tty = v)
        .Flag("OpenStdin", c => c.OpenStdin, (c, v) => c.OpenStdin = v)
        .Flag("ReadOnly", c => c.ReadOnly, (c, v) => c.ReadOnly = v)
        .Objects("Mounts", MountMappings.Mount, c => c.Mounts)
        .Duration("StopGracePeriod", c => c.StopGracePeriod, (c, v) => c.StopGracePeriod = v, always: true)
        .Object("Healthcheck", Health, c => c.Healthcheck, (c, v) => c.Healthcheck = v)
        .Texts("Hosts", c => c.Hosts)
        .Object("DNSConfig", Dns, c => c.DnsConfig, (c, v) => c.DnsConfig = v)
        .Objects("Secrets", ReferenceMappings.Secret, c => c.Secrets)
        .Objects("Configs", ReferenceMappings.Config, c => c.Configs)
        .Word("Isolation", Isolations, c => c.Isolation, (c, v) => c.Isolation = v)
        .Map("Sysctls", c => c.Sysctls).Since(40)
        .Texts("CapabilityAdd", c => c.CapabilityAdd).Since(41)
        .Texts("CapabilityDrop", c => c.CapabilityDrop).Since(41)
        .Objects("Ulimits", Ulimit, c => c.Ulimits).Since(41)
        .Number("OomScoreAdj", c => c.OomScoreAdj, (c, v) => c.OomScoreAdj = v).Since(46);
}
