using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Proxy;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Visits a world's routes, through a proxy's real routes and records, and the leader's real loop.</summary>
internal sealed class Visitors
{
    public const int Hangs = -1;
    public const int Closes = -2;
    public const int Truncates = -3;
    public const int AnswersLate = -4;
    public const int Maintenance = -5;
    public const int Loops = -6;

    private const int LateSeconds = 8;

    private readonly ReleaseWorld _world;
    private readonly List<(TrackedRequest Request, bool IsAnswered)> _waiting = [];
    private ProxyState _proxy;
    private int _turn;

    public Visitors(ReleaseWorld world)
    {
        _world = world;
        _proxy = new ProxyState(world.Time);
        world.Visit = Step;
        world.Probes.Answer = visit => AreTestsAnswered ? Answer(visit) : 200;
        var config = new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true } };
        world.Commit(new StoreTransaction().Create(config));
    }

    /// <summary>
    /// The targets that are requested in a second. A # stands for a new number each time, and a method may come first.
    /// </summary>
    public string[] Targets { get; set; } = ["/", "/cart", "/item/#"];

    /// <summary>The status, or one of the constants.</summary>
    public Func<Visit, int> Answer { get; set; } = _ => 200;

    /// <summary>The host of each target.</summary>
    public Func<string, string> Host { get; set; } = _ => "shop.internal";

    /// <summary>If false, the swarm's tests get 200 whatever the visitors get.</summary>
    public bool AreTestsAnswered { get; set; } = true;

    public int TimeoutSeconds { get; set; } = 3;

    public bool IsProxyReachable { get; set; } = true;

    /// <summary>Every request that has reached a task.</summary>
    public List<(DateTimeOffset Time, Visit Visit, int Answer)> Log { get; } = [];

    public void LoseProxy() => _proxy = new ProxyState(_world.Time);

    private Func<string, ReportedRequests> Step()
    {
        _waiting.RemoveAll(waiting => TryEnd(waiting.Request, waiting.IsAnswered));
        var view = _world.View;
        IEnumerable<IStoreObject> stored = [.. view.All<Service>(), .. view.All<SwarmTask>()];
        var items = stored.Select(item => ProxyItems.Of(view, item)).OfType<ProxyItem>();
        _proxy.Apply(new ProxyRequest { IsComplete = true, Items = { items } });
        foreach (var target in Targets)
        {
            _turn++;
            Send(target.Replace("#", $"{_turn}", StringComparison.Ordinal), Host(target));
        }

        return id => new ReportedRequests(
            IsProxyReachable ? _proxy.Routes.RecentRequestsOf(id) : [], _world.Time.GetUtcNow(), IsProxyReachable);
    }

    private void Send(string line, string host)
    {
        var words = line.Split(' ');
        var method = words.Length > 1 ? words[0] : "GET";
        if (RouteTable.Match(_proxy.Routes.Of(host), words[^1]) is not { } route)
        {
            _proxy.Routes.CountUnrouted(method, host, words[^1]);
            return;
        }

        var key = RequestKey.Of(method, host, words[^1]);
        var destination = route.Diversion.Choose(route.Balancer.Groups, key);
        if (route.Balancer.Pick(tried: null, route.Spec, destination) is not { } backend)
        {
            return;
        }

        var task = _world.View.Find<SwarmTask>(backend.TaskId)!;
        var now = _world.Time.GetUtcNow();
        var visit = new Visit(task.Spec.Container.Image, line, (now - task.StateTime()).TotalSeconds);
        var answer = Answer(visit);
        Log.Add((now, visit, answer));
        var request = route.Recent.Begin(key, backend);
        if (answer is Hangs or AnswersLate)
        {
            _waiting.Add((request, answer == AnswersLate));
            return;
        }

        End(request, answer);
        if (destination == Destination.New && !request.HasFailed)
        {
            route.Diversion.NoteAnswer();
        }
    }

    private static void End(TrackedRequest request, int answer)
    {
        if (answer == Closes)
        {
            request.End(Failure.Unanswered("closed"));
            return;
        }

        request.Status = answer switch
        {
            Truncates => 200,
            Maintenance => 503,
            Loops => 301,
            _ => answer,
        };
        request.ResponseOutcome = answer switch
        {
            Maintenance => Outcome.Deferred,
            Loops => Outcome.Failed,
            302 => Outcome.Redirected,
            _ => null,
        };
        request.Answer();
        request.End(answer == Truncates ? Failure.BadGateway("closed") : null);
    }

    private bool TryEnd(TrackedRequest request, bool isAnswered)
    {
        if (request.Elapsed.TotalSeconds < (isAnswered ? LateSeconds : TimeoutSeconds))
        {
            return false;
        }

        request.Status = isAnswered ? 200 : 0;
        request.End(isAnswered ? null : Failure.ClientLeft);
        return true;
    }
}

/// <summary>A request to a task that has been ready for that many seconds.</summary>
internal sealed record Visit(string Image, string Target, double Age)
{
    public bool IsNew => Image != "good:1";

    /// <summary>The swarm has sent it, and no visitor.</summary>
    public bool IsTest { get; init; }
}
