using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Web.Access;

/// <summary>The URLs of the managers' consoles.</summary>
internal static class Addresses
{
    public static IReadOnlyList<string> OfManagers(StoreView view) =>
        [.. view.All<Manager>().Select(m => m.WebAddr).Where(a => a.Length > 0).Order(StringComparer.Ordinal)];

    /// <summary>Whether a page is one of theirs. On loopback one machine has several names.</summary>
    public static bool IsManagers(StoreView view, string origin) => Uri.TryCreate(origin, UriKind.Absolute, out var from)
        && OfManagers(view).Select(a => new Uri(a)).Any(a => a.Scheme == from.Scheme && a.Port == from.Port && (a.Host == from.Host || (a.IsLoopback && from.IsLoopback)));
}
