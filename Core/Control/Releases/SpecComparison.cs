using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Releases;

/// <summary>Says by name what differs between two specs of a service. Values may be passwords. Pure.</summary>
public static class SpecComparison
{
    private const int MaxNames = 20;

    private static readonly string[] NamedFields =
    [
        "task.container.image", "task.container.env", "task.container.secret_env",
        "task.container.secrets", "task.container.configs",
    ];

    // No file or option sets these: managers derive them from other settings, or count restarts in them.
    private static readonly string[] InternalFields =
    [
        "task.force_update", "task.project.has_default_hostname", "task.project.is_migration",
        "task.project.prefers_anonymous_volumes",
    ];

    /// <param name="old">Null for a new service, of which only the image is named.</param>
    /// <param name="next">The spec that replaces it.</param>
    public static SpecChanges Of(ServiceSpec? old, ServiceSpec next)
    {
        var after = next.Task?.Container ?? new ContainerSpec();
        if (old is null)
        {
            return new SpecChanges { NewImage = after.Image };
        }

        var before = old.Task?.Container ?? new ContainerSpec();
        var fields = ChangedFields.Between(WithoutImageLabel(old), WithoutImageLabel(next));
        var changes = new SpecChanges
        {
            Variables = Compare(VariablesOf(before), VariablesOf(after)),
            Secrets = Compare(SecretsOf(before), SecretsOf(after)),
            Configs = Compare(ConfigsOf(before), ConfigsOf(after)),
            Files = Compare(FilesOf(before), FilesOf(after)),
            Fields = { fields.Except(NamedFields).Except(InternalFields) },
        };
        if (before.Image != after.Image)
        {
            changes.OldImage = before.Image;
            changes.NewImage = after.Image;
        }

        return changes;
    }

    // A deployment repeats the image in a label, which is no change of its own.
    private static ServiceSpec WithoutImageLabel(ServiceSpec spec)
    {
        var copy = spec.Clone();
        copy.Annotations?.Labels.Remove(StackNames.ImageLabel);
        return copy;
    }

    private static IEnumerable<Item> VariablesOf(ContainerSpec container)
    {
        foreach (var entry in container.Env.Concat(container.SecretEnv))
        {
            var name = entry.Split('=', 2)[0];
            yield return new Item(name, name, entry);
        }
    }

    // New content gets a secret or config of another name, at the same target.
    private static IEnumerable<Item> SecretsOf(ContainerSpec container) => container.Secrets
        .Where(secret => ShippedArchive.Of(secret) is null)
        .Select(secret => new Item(secret.File?.Name ?? secret.SecretName, secret.SecretName, secret));

    private static IEnumerable<Item> ConfigsOf(ContainerSpec container) =>
        container.Configs.Select(config => new Item(config.File?.Name ?? config.ConfigName, config.ConfigName, config));

    private static IEnumerable<Item> FilesOf(ContainerSpec container)
    {
        foreach (var secret in container.Secrets)
        {
            if (ShippedArchive.Of(secret) is { } archive)
            {
                yield return new Item(archive.Destination, archive.Destination, secret);
            }
        }
    }

    // Null if nothing differs.
    private static NameChanges? Compare(IEnumerable<Item> old, IEnumerable<Item> next)
    {
        var before = old.ToLookup(item => item.Key);
        var after = next.ToLookup(item => item.Key);
        var keys = before.Concat(after).Select(items => items.Key).Distinct();
        var differing = keys.Where(key => !before[key].SequenceEqual(after[key])).ToList();
        differing.Sort(StringComparer.Ordinal);
        if (differing.Count == 0)
        {
            return null;
        }

        var changes = new NameChanges { Omitted = (uint)Math.Max(0, differing.Count - MaxNames) };
        foreach (var key in differing.Take(MaxNames))
        {
            if (!after.Contains(key))
            {
                changes.Removed.Add(before[key].First().Name);
            }
            else if (before.Contains(key))
            {
                changes.Changed.Add(after[key].First().Name);
            }
            else
            {
                changes.Added.Add(after[key].First().Name);
            }
        }

        return changes;
    }

    private sealed record Item(string Key, string Name, object Content);
}
