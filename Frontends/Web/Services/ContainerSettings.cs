using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Services;

/// <summary>Something that a container has at a path.</summary>
/// <param name="Target">The path in the container.</param>
/// <param name="Type">Such as volume, bind or secret.</param>
/// <param name="Source">Its name, or its path on the node.</param>
/// <param name="IsReadOnly">The container cannot write to it.</param>
internal sealed record MountRow(string Target, string Type, string Source, bool IsReadOnly);

/// <summary>What pages show of a container's spec. Pure.</summary>
internal static class ContainerSettings
{
    /// <summary>The names of the environment variables. Their values may be passwords.</summary>
    public static List<string> VariableNames(ContainerSpec container)
    {
        var variables = container.Env.Concat(container.SecretEnv);
        return [.. variables.Select(variable => variable.Split('=')[0]).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Mounts, secrets, shipped files and configs, by path.</summary>
    public static List<MountRow> Mounts(ContainerSpec container)
    {
        var rows = new List<MountRow>();
        foreach (var mount in container.Mounts)
        {
            var isAnonymous = mount.Type == Mount.Types.Type.Volume && mount.Source.Length == 0;
            var type = mount.Type.ToString().ToLowerInvariant();
            rows.Add(new MountRow(mount.Target, type, isAnonymous ? "(anonymous)" : mount.Source, mount.Readonly));
        }

        foreach (var secret in container.Secrets.Where(secret => secret.File is not null))
        {
            var archive = ShippedArchive.Of(secret);
            if (archive is null)
            {
                var target = Below("/run/secrets/", secret.File);
                rows.Add(new MountRow(target, "secret", secret.SecretName, IsReadOnly: true));
            }
            else if (!archive.IsSeed && secret.File.Name == archive.TargetOf(0))
            {
                // Large files are shipped in several secrets. A seed is in a volume, which has its own row.
                rows.Add(new MountRow(archive.Destination, "shipped files", secret.SecretName, IsReadOnly: true));
            }
        }

        foreach (var config in container.Configs.Where(config => config.File is not null))
        {
            rows.Add(new MountRow(Below("/", config.File), "config", config.ConfigName, IsReadOnly: true));
        }

        return [.. rows.OrderBy(row => row.Target, StringComparer.Ordinal)];
    }

    private static string Below(string directory, FileTarget file) =>
        file.Name.StartsWith('/') ? file.Name : directory + file.Name;
}
