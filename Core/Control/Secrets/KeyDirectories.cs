using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Proposals;

namespace SwarmOrleans.Control.Secrets;

/// <summary>
/// A rollback keeps the secrets in a service's key directory, since a later key may already protect data. Pure.
/// </summary>
internal static class KeyDirectories
{
    public const string Label = SettingLabels.Prefix + "key-directory";

    /// <exception cref="UseCaseException">The label is invalid.</exception>
    public static void Validate(ServiceSpec spec)
    {
        if (spec.Annotations.Labels.TryGetValue(Label, out var directory) && !directory.StartsWith('/'))
        {
            throw UseCaseException.Invalid($"label {Label}: must be an absolute path");
        }
    }

    /// <summary>Completes the rollback of one service. That of a stack is planned with its keys.</summary>
    public static void Apply(Proposal proposal, Admitted admitted)
    {
        if (proposal is not { Intent: ChangeIntent.Rollback, RollbackTo: null })
        {
            return;
        }

        foreach (var (stored, next) in proposal.Updated)
        {
            if (Keep(stored.Spec, next.Spec))
            {
                // The tasks and the revision of the earlier version have another spec.
                next.SpecVersion = stored.Meta.Version.Clone();
            }
        }
    }

    /// <summary>Adds the keys that an earlier spec with the same directory lacks. False if there are none.</summary>
    public static bool Keep(ServiceSpec current, ServiceSpec earlier)
    {
        var directory = DirectoryOf(current);
        if (directory is null || directory != DirectoryOf(earlier) || earlier.Task.Container is not { } container)
        {
            return false;
        }

        var later = (current.Task.Container?.Secrets ?? [])
            .Where(secret => PathOf(secret).StartsWith(directory, StringComparison.Ordinal))
            .ExceptBy(container.Secrets.Select(PathOf), PathOf)
            .ToList();
        container.Secrets.AddRange(later.Select(secret => secret.Clone()));
        return later.Count > 0;
    }

    private static string? DirectoryOf(ServiceSpec spec) =>
        spec.Annotations.Labels.TryGetValue(Label, out var directory) ? $"{directory.TrimEnd('/')}/" : null;

    private static string PathOf(SecretReference secret)
    {
        var target = secret.File?.Name ?? "";
        return target.StartsWith('/') ? target : $"/run/secrets/{target}";
    }
}
