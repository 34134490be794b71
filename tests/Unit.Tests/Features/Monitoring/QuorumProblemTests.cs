using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.Monitoring;

/// <summary>Manager a has no leader. Each word is the answer of b, c and so on: a leader, or why it has none.</summary>
public sealed class QuorumProblemTests
{
    [Theory]
    [InlineData("b", false, 0)]
    [InlineData("b", true, 1)]
    [InlineData("", false, 1)]
    public void Status_Fails_WhileHealthIsUnknown(string leader, bool isStale, int status)
    {
        var summary = new SwarmSummary { Managers = 3, Leader = leader, IsStale = isStale };

        Assert.Equal(status, StatusReport.ExitStatusOf(new ListProblemsResponse { Summary = summary }));
    }

    [Theory]
    [InlineData("silent b", "manager a is cut off from the leader b", false)]
    [InlineData("b b", "manager a is cut off from the leader b", false)]
    [InlineData("silent silent silent b", "manager a is cut off from the leader b", false)]
    [InlineData("silent a", "quorum is lost: ", false)]
    [InlineData("none b", "quorum is lost: ", false)]
    [InlineData("silent locked", "quorum is lost: ", false)]
    [InlineData("silent", "quorum is lost: ", true)]
    [InlineData("silent silent", "quorum is lost, unless only a is cut off: ", true)]
    public void Verdict_FollowsThePeers(string answers, string cause, bool offersNewCluster)
    {
        var problem = ProblemOf(answers, null);

        Assert.StartsWith(cause, problem.Cause, StringComparison.Ordinal);
        Assert.Equal(offersNewCluster, problem.Remedy.Contains("--force-new-cluster", StringComparison.Ordinal));
        Assert.True(ProblemQueries.AffectsAll(problem));
    }

    [Theory]
    [InlineData(null, "What runs on the nodes is unknown")]
    [InlineData(0, "No task runs on a, and what runs on other nodes is unknown")]
    [InlineData(2, "2 tasks run on a, and what runs on other nodes is unknown")]
    public void Cause_HasOnlyTheTasksOfTheOwnAgent(int? localTasks, string text) =>
        Assert.Contains(text, ProblemOf("silent silent", localTasks).Cause, StringComparison.Ordinal);

    private static Problem ProblemOf(string answers, int? localTasks)
    {
        var swarm = new ReleaseWorld();
        var probes = new List<ManagerProbe>();
        foreach (var answer in answers.Split(' ').Prepend("none"))
        {
            var id = $"{(char)('a' + probes.Count)}";
            swarm.Commit(new StoreTransaction().Create(new Manager { Id = id, Addr = $"{id}:4242" }));
            probes.Add(new ManagerProbe(id)
            {
                Error = answer is "silent" or "locked" ? "no answer" : null,
                IsLocked = answer == "locked",
                Leader = answer.Length == 1 ? $"{answer}:4242" : "",
            });
        }

        var list = new ProblemList(swarm.Time);
        list.Set("managers", [QuorumProblems.Of(swarm.View, "a", probes, localTasks)]);
        return Assert.Single(list.Observe()).Problem;
    }
}
