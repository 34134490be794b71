using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Source = SwarmOrleans.Contracts.RestoreProgress.Types.Source;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Makes rows that have their sources one restore. Refusals are <see cref="UseCaseException"/>s. Pure.
/// </summary>
internal static class RestoreGroups
{
    public static PlannedRestore Of(StoreView view, PreparedRestore restore, DateTimeOffset now)
    {
        var (rows, plan, _) = restore;
        rows[0].Plan = plan;
        foreach (var row in rows)
        {
            row.Progress.GroupId = rows[0].Id;
            row.Progress.IsStepDone = row.Progress.Source == Source.None;
        }

        var services = RestoreScope.Of(view, rows, now);
        if (!rows[0].IsRecovery)
        {
            plan.NextSteps.AddRange(LeftBehind(view, rows));
            RequireStoppable(view, rows);
            NestedVolumeGuard.RequireKept(view, rows, services);
            plan.NextSteps.AddRange(NextStepsOf(view, rows));
        }

        List<RestoreWarning> warnings =
        [
            .. restore.Warnings,
            .. EffectWarnings.Of(view, rows),
            .. NestedVolumeGuard.CheckBackups(view, rows),
            .. EffectWarnings.OfServices(view, rows, services),
        ];
        plan.Warnings.AddRange(warnings.Select(warning => warning.Text));
        return new PlannedRestore(rows, warnings);
    }

    // Found later, either would keep the services down for minutes.
    private static void RequireStoppable(StoreView view, List<VolumeRestore> rows)
    {
        foreach (var row in rows.Where(row => !row.IsReadOnly()))
        {
            var node = view.Find<Node>(row.TargetNodeId);
            var users = view.Tasks.OfNode(row.TargetNodeId)
                .Where(task => task.IsOnNode() && LocalMounts.SourcesOf(task, node).Contains(row.Volume))
                .ToList();
            if (users.Exists(task => task.Spec.OneOff is not null))
            {
                throw UseCaseException.Precondition($"a one-off task is using {row.Title()}; end it first");
            }

            var mustStart = users.Count > 0 || row.Progress.LoadsDump || row.ChangesNode();
            if (mustStart && row.Progress.UserIds.Count > 0 && !TaskFacts.IsOpen(node))
            {
                throw UseCaseException.Precondition(
                    $"node {row.TargetNodeName} takes no new tasks, so those of {row.Title()} could not start there; "
                    + "activate it first");
            }
        }
    }

    private static IEnumerable<string> NextStepsOf(StoreView view, List<VolumeRestore> rows)
    {
        var ofShells = rows.Where(row => row.Swaps() && RestoreRows.HasProjectDirectory(view, row))
            .Select(row => $"A shell in {row.Volume} is now in the former content: run \"cd $PWD\" there.");
        return Unused(view, rows[0]).Concat(ManualSteps.NextStepsOf(view, rows)).Concat(ofShells);
    }

    // A Compose file calls a volume "data" that is "shop_data" here, and the restore creates whatever it is given.
    private static IEnumerable<string> Unused(StoreView view, VolumeRestore row)
    {
        if (row.Progress.UserIds.Count > 0 || row.Progress.BackupOf != row.Volume || row.Progress.UndoesId.Length > 0)
        {
            yield break;
        }

        var meant = view.All<VolumeClaim>()
            .Select(claim => claim.Volume)
            .Where(name => name.EndsWith($"_{row.Volume}", StringComparison.Ordinal))
            .Min(StringComparer.Ordinal);
        var hint = meant is null ? "" : $" Did you mean {meant}?";
        yield return $"No service uses {row.Title()} on {row.TargetNodeName}.{hint}";
    }

    private static IEnumerable<string> LeftBehind(StoreView view, List<VolumeRestore> rows)
    {
        var moving = rows.SelectMany(row => row.ClaimIds).ToHashSet();
        foreach (var row in rows)
        {
            foreach (var claim in RestoreClaims.LeftBehindBy(view, row).Where(claim => moving.Add(claim.Id)))
            {
                var need = $"{BackupUnits.OwnerOf(claim)} also needs {VolumeNames.TitleOf(claim.Volume)}, "
                    + $"which is on {view.NodeName(claim.NodeId)}";
                if (DumpLoaders.LoaderOf(view, row) is { RecoveryHold.Length: 0 })
                {
                    throw UseCaseException.Precondition(
                        $"the dump cannot be loaded: {need}; restore that first, or use \"swarmctl backup restore\"");
                }

                yield return $"{need}. It starts once that is on {row.TargetNodeName} too.";
            }
        }
    }
}
