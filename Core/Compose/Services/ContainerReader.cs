using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using Isolation = SwarmOrleans.Contracts.ContainerSpec.Types.Isolation;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads a service's container spec.</summary>
/// <param name="stack">The stack's name.</param>
/// <param name="declared">Volumes, secrets and configs of the file.</param>
/// <param name="files">Files that the service names.</param>
/// <param name="valueOf">Variables here.</param>
internal sealed class ContainerReader(string stack, DeclaredObjects declared, StackDirectory files, Func<string, string?> valueOf)
{
    public ContainerSpec Read(string image, MapReader service)
    {
        var container = new ContainerSpec
        {
            Image = ImageReference.TryParse(image)?.Familiar ?? image,
            Hostname = service.Text("hostname") ?? "",
            Dir = service.Text("working_dir") ?? "",
            User = service.Text("user") ?? "",
            StopSignal = service.Text("stop_signal") ?? "",
            StopGracePeriod = service.Duration("stop_grace_period"),
            Tty = service.Flag("tty") ?? false,
            OpenStdin = service.Flag("stdin_open") ?? false,
            ReadOnly = service.Flag("read_only") ?? false,
            Init = service.Flag("init"),
            OomScoreAdj = service.Parse("oom_score_adj", Quantities.Signed),
            Healthcheck = HealthReader.Read(service.Map("healthcheck")),
            Isolation = service.Word("isolation", ("default", Isolation.Default), ("process", Isolation.Process), ("hyperv", Isolation.Hyperv)) ?? default,
        };
        container.Command.AddRange(Words(service, "entrypoint"));
        container.Args.AddRange(Words(service, "command"));
        container.Env.AddRange(new EnvironmentReader(files, valueOf).Read(service));
        container.Groups.AddRange(service.Texts("group_add"));
        container.Hosts.AddRange(ReadHosts(service));
        container.Mounts.AddRange(new MountReader(stack, declared, files).Read(service));
        container.Ulimits.AddRange(ReadUlimits(service));
        ReadCapabilities(container, service);
        ReadFiles(container, service);
        ReadNames(container, service);
        foreach (var (name, text) in service.Pairs("sysctls"))
        {
            container.Sysctls[name] = text ?? "";
        }

        StackNames.Label(container.Labels, stack, service.Pairs("labels"));
        return container;
    }

    // A text is taken apart as a shell does.
    private static IEnumerable<string> Words(MapReader service, string key) => service.Value(key) is StackScalar text
        ? service.ParseOf(key, text, ShellWords.Parse)
        : service.Texts(key);

    // As a list in its order, as a map by name.
    private static IEnumerable<string> ReadHosts(MapReader service) => service.Value("extra_hosts") is StackList list
        ? list.Items.Select(v => service.ParseOf("extra_hosts", v, Hosts.Parse))
        : service.Named("extra_hosts").OrderBy(h => h.Name, StringComparer.Ordinal)
            .Select(h => service.ParseOf("extra_hosts", h.Value, (field, address) => Hosts.Parse(field, $"{h.Name}:{address}")));

    // What is added is not dropped, and ALL stands forevery other one.
    private static void ReadCapabilities(ContainerSpec container, MapReader service)
    {
        var added = Capability("cap_add");
        container.CapabilityAdd.AddRange(added);
        container.CapabilityDrop.AddRange(Capability("cap_drop").Except(added, StringComparer.Ordinal));

        List<string> Capability(string key)
        {
            var names = service.List(key).Select(v => service.ParseOf(key, v, Capabilities.Parse)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
            return names.Contains(Capabilities.All) ? [Capabilities.All] : names;
        }
    }

    private void ReadFiles(ContainerSpec container, MapReader service)
    {
        var configs = service.List("configs").Select(v => declared.ConfigReference(service, v));
        container.Privileges = new Privileges { CredentialSpec = ReadCredentials(service.Map("credential_spec")) };
        if (container.Privileges.CredentialSpec is { Config.Length: > 0 } credentials)
        {
            // No file: the engine itself reads it.
            configs = configs.Append(new ConfigReference { ConfigName = credentials.Config, Runtime = new RuntimeTarget() });
        }

        container.Configs.AddRange(configs.OrderBy(c => c.ConfigName, StringComparer.Ordinal));
        container.Secrets.AddRange(service.List("secrets").Select(v => declared.SecretReference(service, v)).OrderBy(s => s.SecretName, StringComparer.Ordinal));
    }

    private static void ReadNames(ContainerSpec container, MapReader service)
    {
        var names = new ContainerSpec.Types.DNSConfig
        {
            Nameservers = { service.Texts("dns", orOne: true) },
            Search = { service.Texts("dns_search", orOne: true) },
            Options = { service.Texts("dns_opt") },
        };
        container.DnsConfig = names.CalculateSize() > 0 ? names : null;
    }

    private static IEnumerable<ContainerSpec.Types.Ulimit> ReadUlimits(MapReader service)
    {
        foreach (var (name, value) in service.Named("ulimits").OrderBy(u => u.Name, StringComparer.Ordinal))
        {
            if (value is StackMap)
            {
                var limits = service.MapOf($"ulimits.{name}", value);
                var ulimit = new ContainerSpec.Types.Ulimit { Name = name, Soft = limits.Parse("soft", Quantities.Signed), Hard = limits.Parse("hard", Quantities.Signed) };
                limits.End();
                yield return ulimit;
            }
            else
            {
                var both = service.ParseOf($"ulimits.{name}", value, Quantities.Signed);
                yield return new ContainerSpec.Types.Ulimit { Name = name, Soft = both, Hard = both };
            }
        }
    }

    private Privileges.Types.CredentialSpec? ReadCredentials(MapReader? map)
    {
        if (map is null)
        {
            return null;
        }

        var given = new[] { ("config", map.Text("config")), ("file", map.Text("file")), ("registry", map.Text("registry")) }.Where(s => !string.IsNullOrEmpty(s.Item2)).ToList();
        map.End();
        return given switch
        {
            [("config", { } config)] => new Privileges.Types.CredentialSpec { Config = declared.ConfigName(config, map.Location) },
            [("file", { } file)] => new Privileges.Types.CredentialSpec { File = file },
            [("registry", { } registry)] => new Privileges.Types.CredentialSpec { Registry = registry },
            _ => throw new StackFileException(map.Location, "credential_spec: one of config, file and registry is required"),
        };
    }
}
