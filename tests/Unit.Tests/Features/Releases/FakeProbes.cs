using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Answers the swarm's tests in the place of a world's agents and proxies.</summary>
internal sealed class FakeProbes(ReleaseWorld world) : ITaskProbes
{
    /// <summary>The status, or one of the constants of <see cref="Visitors"/>; null if no proxy can ask.</summary>
    public Func<Visit, int?> Answer { get; set; } = _ => 200;

    /// <summary>The services whose tasks answer HTTP, by their names in the file.</summary>
    public HashSet<string> Backends { get; } = [];

    public List<(string Url, Visit Visit)> Log { get; } = [];

    public Task<PageAnswer?> GetAsync(SwarmTask task, string url, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var age = (world.Time.GetUtcNow() - task.StateTime()).TotalSeconds;
        var visit = new Visit(task.Spec.Container.Image, new Uri(url).PathAndQuery, age) { IsTest = true };
        Log.Add((url, visit));
        return Task.FromResult(Answer(visit) switch
        {
            null => null,
            Visitors.Hangs or Visitors.Closes or Visitors.Truncates => new PageAnswer(),
            Visitors.AnswersLate => new PageAnswer { Status = 200 },
            Visitors.Maintenance => new PageAnswer { Status = 503, HasRetryAfter = true },
            Visitors.Loops => new PageAnswer { Status = 301, IsLoop = true },
            var status => new PageAnswer { Status = (uint)status },
        });
    }

    public Task<IReadOnlyList<uint>> FindServerPortsAsync(SwarmTask task, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<uint>>(Backends.Contains(task.Spec.Project.Service) ? [8080] : []);
}
