using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds the files of a dumped volume that no backup has (BAK-45). Pure.</summary>
internal static class DumpCoverage
{
    /// <summary>The users that write to the volume, besides the service that dumps it.</summary>
    public static IEnumerable<MountUser> OtherWritersOf(StoreView view, BackupUnit unit) => unit.Claims
        .Where(claim => claim.Service != unit.Claims[0].Service)
        .Select(claim => MountUser.Of(view, claim))
        .Where(user => user.Mount is { Readonly: false });
}
