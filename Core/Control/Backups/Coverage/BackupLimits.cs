using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Backups;

/// <summary>For how long a backup may keep tasks stopped (BAK-22), and its command may print nothing. Pure.</summary>
public static class BackupLimits
{
    private static readonly TimeSpan DefaultStopLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan StopMargin = TimeSpan.FromSeconds(30);

    /// <summary>The longest stop for a job.</summary>
    public static TimeSpan StopLimitOf(IEnumerable<BackupUnit> job) => LabelledStopLimitOf(job) ?? DefaultStopLimit;

    /// <summary>The longest stop for an upload that took <paramref name="trial"/> while the tasks ran.</summary>
    public static TimeSpan StopLimitOf(IEnumerable<BackupUnit> job, TimeSpan trial)
    {
        var expected = (2 * trial) + StopMargin;
        return LabelledStopLimitOf(job) ?? (expected < DefaultStopLimit ? expected : DefaultStopLimit);
    }

    /// <summary>Null for the agent's default.</summary>
    public static TimeSpan? CommandTimeoutOf(BackupUnit unit) =>
        unit.Mode == BackupMode.Command ? Read(unit.Service?.Spec, BackupNames.CommandTimeoutLabel) : null;

    /// <exception cref="UseCaseException">A label is invalid, or none of the service's modes uses it.</exception>
    internal static void Validate(ServiceSpec spec, List<BackupMode?> modes)
    {
        Check(BackupNames.StopLimitLabel, BackupMode.Stop);
        Check(BackupNames.CommandTimeoutLabel, BackupMode.Command);

        void Check(string label, BackupMode mode)
        {
            if (!spec.Annotations.Labels.ContainsKey(label))
            {
                return;
            }

            if (Read(spec, label) is null)
            {
                throw UseCaseException.Invalid($"label {label}: must be from 1s to 24h");
            }

            if (!modes.Contains(mode))
            {
                throw UseCaseException.Invalid(
                    $"label {label}: needs {BackupNames.ModeLabel}={BackupNames.WordOf(mode)}");
            }
        }
    }

    private static TimeSpan? LabelledStopLimitOf(IEnumerable<BackupUnit> job) =>
        job.Min(unit => Read(unit.Service?.Spec, BackupNames.StopLimitLabel));

    private static TimeSpan? Read(ServiceSpec? spec, string label)
    {
        var text = BackupLabels.ValueOf(spec, label);
        try
        {
            var span = text.Length == 0 ? TimeSpan.Zero : Durations.Parse(label, text).ToTimeSpan();
            return span >= TimeSpan.FromSeconds(1) && span <= TimeSpan.FromDays(1) ? span : null;
        }
        catch (InvalidValueException)
        {
            return null;
        }
    }
}
