using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>A part of an order that succeeds or fails by itself, such as one project of a lost node.</summary>
/// <param name="Title">What it restores, for messages.</param>
/// <param name="Prepare">Finds its rows, given those of the parts that have been accepted. It is called once.</param>
internal sealed record RestorePart(string Title, Func<IReadOnlyList<VolumeRestore>, PreparedRestore> Prepare);

/// <summary>A restore while it is planned. Its rows have their volumes and nodes, and are no group yet.</summary>
internal sealed record PreparedRestore(
    List<VolumeRestore> Rows, RestorePlan Plan, IReadOnlyList<RestoreWarning> Warnings)
{
    public PreparedRestore With(IEnumerable<RestoreWarning> more) => this with { Warnings = [.. Warnings, .. more] };
}

/// <summary>A restore that is ready to be stored.</summary>
/// <param name="Rows">The first has the plan, with the texts of the warnings.</param>
/// <param name="Warnings">What the user should know first.</param>
public sealed record PlannedRestore(IReadOnlyList<VolumeRestore> Rows, IReadOnlyList<RestoreWarning> Warnings);
