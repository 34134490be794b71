using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Backups;

/// <summary>The labels that adjust the load of a service's dumps, and what follows if that fails. Pure.</summary>
internal static partial class DumpLabels
{
    /// <summary>Null if the service has no valid one.</summary>
    public static string? SearchPathOf(ServiceSpec spec)
    {
        var value = BackupLabels.ValueOf(spec, BackupNames.SearchPathLabel);
        return SearchPath().IsMatch(value) ? value : null;
    }

    public static bool AllowsFallback(ServiceSpec? spec) =>
        BackupLabels.SwitchOf(spec, BackupNames.FallbackLabel) != false;

    /// <exception cref="UseCaseException">A label is invalid, or would have no effect.</exception>
    public static void Validate(ServiceSpec spec)
    {
        const string Fallback = BackupNames.FallbackLabel;
        const string Path = BackupNames.SearchPathLabel;
        var labels = spec.Annotations.Labels;
        if (labels.ContainsKey(Fallback) && BackupLabels.SwitchOf(spec, Fallback) is null)
        {
            throw UseCaseException.Invalid($"label {Fallback}: must be true or false");
        }

        if (labels.ContainsKey(Path) && SearchPathOf(spec) is null)
        {
            throw UseCaseException.Invalid(
                $"label {Path}: must be names of schemas with commas between them, each of letters, digits and _");
        }

        if (labels.ContainsKey(Path) && BackupLabels.PresetOf(spec) != DumpPreset.Postgres)
        {
            throw UseCaseException.Invalid($"label {Path}: needs {BackupNames.ModeLabel}=postgres");
        }
    }

    [GeneratedRegex(@"\A\w+( *, *\w+)*\z")]
    private static partial Regex SearchPath();
}
