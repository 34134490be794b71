using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Proxy;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Visits the service "web" of a world, through a proxy's real records and the leader's real loop.</summary>
internal sealed class Visitors
{
    public const int Hangs = -1;
    public const int Closes = -2;
    public const int Truncates = -3;
    public const int AnswersLate = -4;

    private const int LateSeconds = 8;

    private readonly ReleaseWorld _world;
    private readonly List<(TrackedRequest Request, bool IsAnswered)> _waiting = [];
    private RecentRequests _recent;
    private int _turn;

    public Visitors(ReleaseWorld world)
    {
        _world = world;
        _recent = new RecentRequests(world.Time);
        world.Visit = Step;
        var config = new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } };
        world.Commit(new StoreTransaction().Create(config));
    }

    /// <summary>The targets that are requested in a second. A # stands for a new number each time.</summary>
    public string[] Targets { get; set; } = ["/", "/cart", "/item/#"];

    /// <summary>The status, or one of the constants.</summary>
    public Func<Visit, int> Answer { get; set; } = _ => 200;

    public Func<Visit, string> Host { get; set; } = _ => "shop.internal";

    public int TimeoutSeconds { get; set; } = 3;

    public bool IsProxyReachable { get; set; } = true;

    public void LoseProxy() => _recent = new RecentRequests(_world.Time);

    private ReportedRequests Step()
    {
        _waiting.RemoveAll(waiting => TryEnd(waiting.Request, waiting.IsAnswered));
        var tasks = _world.Service("web") is null ? [] : _world.Serving("web");
        foreach (var target in Targets.Where(_ => tasks.Count > 0))
        {
            _turn++;
            Send(tasks[_turn % tasks.Count], target.Replace("#", $"{_turn}", StringComparison.Ordinal));
        }

        return new ReportedRequests(IsProxyReachable ? _recent.Report() : [], IsProxyReachable);
    }

    private void Send(SwarmTask task, string target)
    {
        var backend = new Backend(task.Id, new ProxyBackend { SpecVersion = task.SpecVersion.Index }, _world.Time);
        var age = _world.Time.GetUtcNow() - task.StateTime();
        var visit = new Visit(task.Spec.Container.Image, target, age.TotalSeconds);
        var request = _recent.Begin(RequestKey.Of("GET", Host(visit), target), backend);
        var answer = Answer(visit);
        if (answer is Hangs or AnswersLate)
        {
            _waiting.Add((request, answer == AnswersLate));
            return;
        }

        if (answer != Closes)
        {
            request.Status = answer == Truncates ? 200 : answer;
            request.Answer();
        }

        request.End(answer < 0 ? Failure.BadGateway("closed") : null, hasUnreadBody: false);
    }

    private bool TryEnd(TrackedRequest request, bool isAnswered)
    {
        if (request.Elapsed.TotalSeconds < (isAnswered ? LateSeconds : TimeoutSeconds))
        {
            return false;
        }

        request.Status = isAnswered ? 200 : 0;
        request.End(isAnswered ? null : Failure.ClientLeft, hasUnreadBody: false);
        return true;
    }
}

/// <summary>A request to a task that has been ready for that many seconds.</summary>
internal sealed record Visit(string Image, string Target, double Age)
{
    public bool IsNew => Image != "good:1";
}
