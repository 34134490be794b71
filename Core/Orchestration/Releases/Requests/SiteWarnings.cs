using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What fails no release, but what its author should know. Pure.</summary>
internal static class SiteWarnings
{
    private const int MinCount = 3;

    /// <summary>Empty for none.</summary>
    public static string Of(SiteEvidence site, Service service)
    {
        string?[] found = [OfErrors(site.Requests), OfRefusals(site.Requests), OfMissingFiles(site.Requests)];
        var warnings = found.OfType<string>().ToList();
        if (warnings.Count > 0)
        {
            warnings.Add($"see \"swarmctl route logs {service.Spec.ForwardedRoutes().First().Host}\"");
        }

        var ofTests = service.RequestVerdict.Pages.Count == 0
            ? ["the swarm has not tested it, which takes a ready proxy node, and this version on it and all managers"]
            : site.Tests.Results.Select(OfTest).OfType<string>().Take(1);
        return string.Join("; ", ofTests.Concat(warnings));
    }

    private static string? OfTest(PageResult result) => result.Answer?.ToOutcome() switch
    {
        Outcome.Deferred => $"the site is in maintenance: GET {result.Page.Url} gets status 503 with Retry-After",
        { } outcome when outcome.IsError() =>
            $"GET {result.Page.Url} gets {result.Answer.Describe()}, and was failing before the release too",
        _ => null,
    };

    private static string? OfErrors(SiteRequests requests)
    {
        var latest = SiteRequests.Latest(requests.Own.Where(group => group.Outcome != Outcome.Pending));
        var paths = latest.Where(group => group.IsError() || group.IsAnswer()).GroupBy(group => group.Path);
        var lasting = paths.Where(IsLasting).SelectMany(path => path).Where(group => group.IsError()).Requests();
        if (lasting > 0 && 2 * lasting >= latest.Requests())
        {
            var errors = latest.Where(group => group.IsError()).Requests();
            return $"{errors} of its last {latest.Requests()} requests have failed or stayed unanswered";
        }

        var pages = requests.Pages;
        var failing = pages.Failing.Count(page => page.Groups[0].IsError());
        return failing > 0 ? $"{failing} of {pages.Count} pages that worked have failed their last request" : null;
    }

    // Answers and errors that are closer than a second are mixed: neither has followed the other.
    private static bool IsLasting(IEnumerable<RequestGroup> path) =>
        !(path.Where(g => g.IsError()).LatestAge() > path.Where(g => g.IsAnswer()).LatestAge() + 1000);

    private static string? OfRefusals(SiteRequests requests)
    {
        var before = requests.Before.ToLookup(group => group.Path);
        var refusals = new List<RequestGroup>();
        foreach (var page in requests.Judged.Where(group => group.Outcome != Outcome.Pending).GroupBy(g => g.Path))
        {
            var wasRefused = before[page.Key].MinBy(group => group.AgeMilliseconds)?.IsRefusal() == true;
            refusals.AddRange(wasRefused ? [] : page.OrderBy(g => g.AgeMilliseconds).TakeWhile(g => g.IsRefusal()));
        }

        var unrouted = refusals.Where(group => group.Outcome == Outcome.Unrouted).Requests();
        if (refusals.Requests() < MinCount && unrouted == 0)
        {
            return null;
        }

        var pages = refusals.DistinctBy(group => group.Path).Count();
        var cause = unrouted > 0 ? $", {unrouted} of them from the proxy, which has no route for them" : "";
        return $"{refusals.Requests()} requests for {pages} of the pages that used to work got a 4xx status{cause}";
    }

    // The old task has supplied them so far. A good release only lacks the files of pages that were loaded before it.
    private static string? OfMissingFiles(SiteRequests requests)
    {
        var files = requests.Own.Where(group => group.Kind == RequestGroup.Types.Kind.StaticFile);
        var latest = SiteRequests.Latest(files);
        var missing = latest.Where(group => group.IsRefusal()).Requests();
        var hadFiles = 2 * requests.EarlierFiles.Where(g => g.IsAnswer()).Requests() > requests.EarlierFiles.Requests();
        return hadFiles && missing >= MinCount && 2 * missing > latest.Requests()
            ? $"{missing} of its last {latest.Requests()} requests for static files got a 4xx status"
            : null;
    }
}
