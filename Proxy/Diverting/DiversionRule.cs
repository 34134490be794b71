using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Decides whether new tasks fail the pages that the earlier version can answer. Pure.</summary>
internal static class DiversionRule
{
    private const int MinErrors = 3;

    /// <summary>Null if the new tasks do not fail.</summary>
    public static ProbePages? Decide(
        List<RequestGroup> groups, HashSet<ulong> versions, HashSet<ulong> earlierVersions)
    {
        var pages = RequestGroups.OfPages(groups);
        var earlier = pages.FindAll(group => earlierVersions.Contains(group.SpecVersion));
        var waits = UsualWaits.Of(earlier);
        var siblings = OneTimePaths.WorkingSiblings(earlier).ToHashSet();
        var own = pages.FindAll(group => versions.Contains(group.SpecVersion) && !UsualWaits.Cover(waits, group));
        (own, earlier) = OneTimePaths.Fold(own, earlier, siblings);
        var working = new SitePages(earlier.Where(group => !UsualWaits.Cover(waits, group))).Working
            .Select(page => page.Path)
            .ToHashSet();
        var site = new SitePages(WorseAnswers.MarkIn(own.FindAll(group => working.Contains(group.Path)), earlier));
        if (site.Count == 0)
        {
            // The earlier version may have had no visitor at this proxy. Its answers will tell.
            var known = earlier.Select(group => group.Path).ToHashSet();
            site = new SitePages(own.Where(group => !known.Contains(group.Path)));
        }

        if (!site.AreFailing || site.Errors.Requests() < MinErrors)
        {
            return null;
        }

        var answered = pages.Where(group => group.WasEverAnswered).Select(group => group.Path).Except(waits.Keys);
        return new ProbePages(
            All: [.. site.Failing.Select(page => page.Path), .. answered, .. siblings],
            Untried: [.. working.Union(siblings).Except(waits.Keys).Except(own.Select(group => group.Path))]);
    }
}

/// <summary>The pages whose answers would show that the new tasks work.</summary>
/// <param name="All">They leave out a scanner's paths, and long polls.</param>
/// <param name="Untried">Those that the new tasks have not been asked for.</param>
internal sealed record ProbePages(HashSet<ulong> All, HashSet<ulong> Untried);
