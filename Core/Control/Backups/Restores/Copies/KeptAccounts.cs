using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Has the node keep the accounts of a database that gets another service's backup (BAK-135). The node finds out which
/// volumes have one. Pure.
/// </summary>
internal static class KeptAccounts
{
    /// <summary>False if a service's own command loads the dump, and for MongoDB.</summary>
    public static bool AppliesTo(StoreView view, VolumeRestore row)
    {
        if (!row.IsCopy() || ServerOf(view, row) is not { } server)
        {
            return false;
        }

        return row.Progress.LoadsDump
            ? DumpLoaders.PresetOf(view, row) is not null
            : DatabaseSpecs.KindOf(server.Service!.ActiveSpec().Task.Container) != DatabaseKind.Mongo;
    }

    /// <summary>
    /// The INSTALL of a row; null while it must wait. The first volume of a server does the work for all of them, and
    /// needs the former content of each in place.
    /// </summary>
    public static RestoreCommand? InstallOf(StoreView view, VolumeRestore row)
    {
        var command = RestoreCommands.Of(view, row, Verb.Install);
        if (!RestoreFacts.GroupOf(view, row).Exists(other => other.IsCopy()) || ServerOf(view, row) is not { } server)
        {
            return command;
        }

        var owner = BackupUnits.OwnerOf(server.Claim);
        var rows = RestoreFacts.GroupOf(view, row).FindAll(other => other.Swaps()
            && ServerOf(view, other) is { } user
            && BackupUnits.OwnerOf(user.Claim) == owner);
        if (rows[0].Id != row.Id)
        {
            return rows[0].Progress.IsStepDone ? command : null;
        }

        command.Upgrade = IsolatedServers.CommandOf(view, row, server.Service!, server.Claim.Slot);
        command.Upgrade.Places.AddRange(rows.Select(other => RestoreCommands.Of(view, other, Verb.Install)));
        return command;
    }

    // The user of a volume that is the likeliest to run a database on it.
    private static MountUser? ServerOf(StoreView view, VolumeRestore row) => row.ClaimsIn(view)
        .Select(claim => MountUser.Of(view, claim))
        .Where(user => user.Mount is { Readonly: false })
        .OrderByDescending(user => VolumeKinds.HasAccounts(view, user.Claim))
        .ThenByDescending(user => DatabaseKind.IsInAnyHome(LocalMounts.Normalize(user.Mount!.Target)))
        .FirstOrDefault();
}
