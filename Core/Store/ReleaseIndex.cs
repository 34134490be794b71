using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store;

/// <summary>The releases of a view.</summary>
public static class ReleaseIndex
{
    /// <summary>The kept releases of a stack, oldest first.</summary>
    public static IReadOnlyList<Release> ReleasesOf(this StoreView view, string stack) =>
        [.. view.ByIndex<Release>(IndexName.HolderOfKey, StoreKeys.ReleaseOf(stack)).OrderBy(r => r.Number)];

    /// <summary>The releases of all stacks that have no outcome yet.</summary>
    public static IReadOnlyCollection<Release> RunningReleases(this StoreView view) =>
        view.ByIndex<Release>(IndexName.HolderOfKey, StoreKeys.RunningRelease);

    /// <summary>The running release that changes or waits for a service; null for none.</summary>
    public static Release? RunningReleaseOf(this StoreView view, string serviceId) =>
        view.RunningReleases().FirstOrDefault(release => release.Services.Any(entry => entry.ServiceId == serviceId));
}
