using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>
/// Compares the list of problems with what clients see during one step. The list must name a cause once the site has
/// been down for two minutes, and be rid of it two minutes after the recovery.
/// </summary>
internal sealed class OutageWatch(TestLab lab, Site site, History history)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private readonly DateTimeOffset _stepBegin = TimeProvider.System.GetUtcNow();

    /// <summary>Whether the site has been down for two minutes.</summary>
    public bool HasSeenOutage { get; private set; }

    /// <summary>Until cancelled, or until the first violation.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (!cancellationToken.IsCancellationRequested)
        {
            if (site.Downtime >= Limit && !await CauseIsNamedAsync())
            {
                return;
            }

            await Task.Delay(Period, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Call it as soon as the fault has ended and the site is back.</summary>
    public async Task ProblemsEndAsync()
    {
        try
        {
            await Wait.UntilAsync("the problems of the outage end", RequireNoProblemAsync, (int)Limit.TotalSeconds);
            history.Note("no problem of the outage remains");
        }
        catch (LabException e)
        {
            history.Violation(e.Message);
        }
    }

    private static bool IsEndedMigration(Problem problem) =>
        problem.Object.Name == $"{Project.Name}_migrate"
        && problem.Cause.Contains("its task has ended", StringComparison.Ordinal);

    private static string Describe(IEnumerable<Problem> problems) =>
        string.Join("; ", problems.Select(problem => $"{problem.Id}: {problem.Cause}"));

    private async Task<bool> CauseIsNamedAsync()
    {
        var lists = await Task.WhenAll(lab.Managers.Select(TryListAsync));
        if (site.Downtime < Limit)
        {
            // It has returned while the managers were asked.
            return true;
        }

        var isFirst = !HasSeenOutage;
        HasSeenOutage = true;
        if (lists.All(list => list is null))
        {
            history.Violation("the site has been down for two minutes, and no manager answers swarmctl status");
            return false;
        }

        foreach (var (host, list) in lab.Managers.Zip(lists).Where(answer => answer.Second is not null))
        {
            var causes = list!.Where(IsCause).ToList();
            if (causes.Count == 0)
            {
                history.Violation($"the site has been down for two minutes, and {host} names no cause");
                return false;
            }

            if (isFirst)
            {
                history.Note($"the site has been down for two minutes; {host} lists {Describe(causes)}");
            }
        }

        return true;
    }

    private async Task<bool> RequireNoProblemAsync()
    {
        foreach (var host in lab.Managers)
        {
            var list = await TryListAsync(host) ?? throw new LabException($"{host} does not answer swarmctl status");

            // A release that has failed stays a problem until the next one, and so does its migration.
            var hasFailedRelease = list.Any(problem => problem.Kind == "release-failed");
            var left = list.Where(IsCause)
                .Where(problem => problem.Kind is not ("release-failed" or "update-paused"))
                .Where(problem => !hasFailedRelease || !IsEndedMigration(problem));
            if (Describe(left) is { Length: > 0 } description)
            {
                throw new LabException($"{host} lists {description}");
            }
        }

        return true;
    }

    // A warning from before the step does not explain its outage.
    private bool IsCause(Problem problem) => problem.Severity switch
    {
        Problem.Types.Severity.Advice => false,
        Problem.Types.Severity.Warning => problem.Cause.Length > 0 && problem.Since.ToDateTimeOffset() >= _stepBegin,
        _ => problem.Cause.Length > 0,
    };

    /// <returns>Null if the manager does not answer.</returns>
    private async Task<IReadOnlyList<Problem>?> TryListAsync(Host host)
    {
        try
        {
            var result = await host.TryAsync("timeout", "20", "swarmctl", "status", "--output", "json");
            if (result.StandardOutput.Length == 0)
            {
                return null;
            }

            var response = JsonParser.Default.Parse<ListProblemsResponse>(result.StandardOutput);
            var problems = response.Problems;
            var isUnknown = response.Summary is { IsStale: true } or { Managers: > 0, Leader: "" };
            var hasProblem = problems.Any(problem => problem.Severity != Problem.Types.Severity.Advice);
            var expectedStatus = hasProblem || isUnknown ? 1 : 0;
            if (result.ExitCode != expectedStatus)
            {
                history.Violation($"swarmctl status on {host} exited with {result.ExitCode}: {Describe(problems)}");
            }

            return problems;
        }
        catch (LabException)
        {
            // The host is off.
            return null;
        }
    }
}
