using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Container privileges.</summary>
internal static class PrivilegeMappings
{
    private static readonly EnumNames<Privileges.Types.SeccompOpts.Types.SeccompMode> SeccompModes = new(
        word => $"invalid Privileges.Seccomp.Mode: \"{word}\"",
        (Contracts.Privileges.Types.SeccompOpts.Types.SeccompMode.Default, "default"),
        (Contracts.Privileges.Types.SeccompOpts.Types.SeccompMode.Unconfined, "unconfined"),
        (Contracts.Privileges.Types.SeccompOpts.Types.SeccompMode.Custom, "custom"));

    private static readonly EnumNames<Privileges.Types.AppArmorOpts.Types.AppArmorMode> AppArmorModes = new(
        word => $"invalid Privileges.AppArmor.Mode: \"{word}\"",
        (Contracts.Privileges.Types.AppArmorOpts.Types.AppArmorMode.Default, "default"),
        (Contracts.Privileges.Types.AppArmorOpts.Types.AppArmorMode.Disabled, "disabled"));

    // The source is one of three; clients send the other two as empty texts.
    private static readonly JsonMapping<Privileges.Types.CredentialSpec> CredentialSpec = new JsonMapping<Privileges.Types.CredentialSpec>()
        .Text("Config", c => c.Config, (c, v) => Choose(c, v, () => c.Config = v), always: true)
        .Text("File", c => c.File, (c, v) => Choose(c, v, () => c.File = v), always: true)
        .Text("Registry", c => c.Registry, (c, v) => Choose(c, v, () => c.Registry = v), always: true);

    private static readonly JsonMapping<Privileges.Types.SELinuxContext> SELinuxContext = new JsonMapping<Privileges.Types.SELinuxContext>()
        .Flag("Disable", s => s.Disable, (s, v) => s.Disable = v, always: true)
        .Text("User", s => s.User, (s, v) => s.User = v, always: true)
        .Text("Role", s => s.Role, (s, v) => s.Role = v, always: true)
        .Text("Type", s => s.Type, (s, v) => s.Type = v, always: true)
        .Text("Level", s => s.Level, (s, v) => s.Level = v, always: true);

    private static readonly JsonMapping<Privileges.Types.SeccompOpts> Seccomp = new JsonMapping<Privileges.Types.SeccompOpts>()
        .Word("Mode", SeccompModes, s => s.Mode, (s, v) => s.Mode = v)
        .Bytes("Profile", s => s.Profile, (s, v) => s.Profile = v);

    private static readonly JsonMapping<Privileges.Types.AppArmorOpts> AppArmor = new JsonMapping<Privileges.Types.AppArmorOpts>()
        .Word("Mode", AppArmorModes, a => a.Mode, (a, v) => a.Mode = v);

    public static JsonMapping<Privileges> Privileges { get; } = new JsonMapping<Privileges>()
        .Object("CredentialSpec", CredentialSpec, p => p.CredentialSpec, SetCredentialSpec, nullWhenMissing: true)
        .Object("SELinuxContext", SELinuxContext, p => p.SelinuxContext, (p, v) => p.SelinuxContext = v, nullWhenMissing: true)
        .Object("Seccomp", Seccomp, p => p.Seccomp, (p, v) => p.Seccomp = v).Since(44)
        .Object("AppArmor", AppArmor, p => p.Apparmor, (p, v) => p.Apparmor = v).Since(44)
        .Flag("NoNewPrivileges", p => p.NoNewPrivileges, (p, v) => p.NoNewPrivileges = v, always: true).Since(44);

    private static void Choose(Privileges.Types.CredentialSpec spec, string value, Action set)
    {
        if (value.Length == 0)
        {
            return;
        }

        if (spec.SourceCase != Contracts.Privileges.Types.CredentialSpec.SourceOneofCase.None)
        {
            throw ApiException.BadRequest("invalid CredentialSpec: only one of Config, File and Registry can be set");
        }

        set();
    }

    private static void SetCredentialSpec(Privileges privileges, Privileges.Types.CredentialSpec spec)
    {
        if (spec.SourceCase == Contracts.Privileges.Types.CredentialSpec.SourceOneofCase.None)
        {
            throw ApiException.BadRequest("invalid CredentialSpec: one of Config, File and Registry must be set");
        }

        privileges.CredentialSpec = spec;
    }
}
