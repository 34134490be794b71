using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// The step that a service's label asks for once all its replicas are restored, such as the choice of a database's
/// primary. Pure.
/// </summary>
internal static class ManualSteps
{
    public const string Label = SettingLabels.Prefix + "restore-step";

    private const int MaxLength = 1000;

    /// <exception cref="UseCaseException">The label is invalid.</exception>
    public static void Validate(ServiceSpec spec)
    {
        if (spec.Annotations.Labels.TryGetValue(Label, out var text)
            && (string.IsNullOrWhiteSpace(text) || text.Length > MaxLength || text.Any(IsForbidden)))
        {
            throw UseCaseException.Invalid($"label {Label}: must be a text of 1 to {MaxLength} printable characters");
        }
    }

    public static IEnumerable<RestoreWarning> WarningsOf(StoreView view, List<VolumeRestore> rows)
    {
        var needs = IsUndo(rows) ? "may need" : "needs";
        return ServicesOf(view, rows).Select(service => new RestoreWarning(
            RestoreWarningKind.ManualStep,
            $"service {service.Spec.Annotations.Name} {needs} a manual step after the restore. "
            + $"Its label says: {StepOf(service)}"));
    }

    public static IEnumerable<string> NextStepsOf(StoreView view, List<VolumeRestore> rows) => ServicesOf(view, rows)
        .Where(_ => !IsUndo(rows))
        .Select(service => $"The label of service {service.Spec.Annotations.Name} says: {StepOf(service)}");

    /// <summary>A service that will not become ready by itself; null for none.</summary>
    public static Service? AwaitedBy(RestoreDraft draft) =>
        draft.HasSucceeded && !IsUndo(draft.Rows) && !draft.Rows[0].IsRecovery
            ? ServicesOf(draft.View, draft.Rows).FirstOrDefault()
            : null;

    private static string StepOf(Service service) =>
        Truncation.To(MaxLength, BackupLabels.ValueOf(service.Spec, Label).Trim());

    private static bool IsForbidden(char letter) => char.IsControl(letter) && letter != '\n';

    private static bool IsUndo(List<VolumeRestore> rows) => rows[0].Progress.UndoesId.Length > 0;

    // A replica that keeps its data has the newest, and the others follow it.
    private static IEnumerable<Service> ServicesOf(StoreView view, List<VolumeRestore> rows)
    {
        var slots = rows.Where(row => !row.IsReadOnly())
            .SelectMany(row => row.ClaimsIn(view))
            .ToLookup(claim => claim.Service, claim => claim.Slot);
        return
            from restored in slots
            let service = view.FindByName<Service>(restored.Key)
            where service is not null && service.Spec.Annotations.Labels.ContainsKey(Label)
            where (ulong)restored.Distinct().Count() >= (service.Spec.Replicated?.Replicas ?? 1)
            select service;
    }
}
