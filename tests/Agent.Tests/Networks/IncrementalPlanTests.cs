using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>A node that follows changes one by one ends where it would have with the whole plan.</summary>
public sealed class IncrementalPlanTests
{
    private const int Steps = 100;

    /// <summary>PLAN_SEEDS sets their number.</summary>
    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("PLAN_SEEDS"), out var n) ? n : 5)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void AnyChanges_GiveTheRouterRecordsAndSnapshotOfTheWholePlan(int seed)
    {
        using var node = new FollowingNode();
        var random = new RandomChanges(seed);
        node.State.Apply(random.Message(isComplete: true));
        for (var step = 0; step < Steps; step++)
        {
            do
            {
                random.ApplyOne(node.State);
            }
            while (random.OneIn(3));

            node.ApplyAndCompare(daemonReadsChanges: !random.OneIn(30));
        }

        Assert.NotEqual(0, node.IncrementalPlans);
    }

    [Fact]
    public void TaskOfALargeService_ChangesOneChainAndTwoElements()
    {
        var tasks = Enumerable.Range(0, 3000).Select(i => TaskItem($"t{i}", "n2", $"10.2.{i / 100}.{i % 100}"));
        var state = new OverlayState("n1", () => { });
        var balancers = new LoadBalancerRules(firstCapacity: 4096);
        state.Apply(State([WebService(isPublished: false), .. tasks]).ToMessage());
        state.Join(Local("local", "10.1.0.5"));
        RouterScript.Restore(state.Plan(HostLink.Ethernet)!.Router!, balancers);

        var closed = Update(TaskItem("t7", "n2", "10.2.0.7", isOpen: false));
        state.Apply(new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Incremental, Changes = { closed } });
        var plan = state.Plan(HostLink.Ethernet)!;
        Assert.Equal(
            """
            exec nsenter --net=/run/netns/$so nft -f - <<'E'
            delete element ip swarmorleans backends { 7, 2999 }
            add chain ip swarmorleans pool1
            flush chain ip swarmorleans pool1
            add rule ip swarmorleans pool1 dnat ip to numgen random mod 2999 offset 0 map @backends
            add rule ip swarmorleans pool1 dnat ip to 10.2.0.0
            add element ip swarmorleans backends { 7 : 10.2.29.99 }
            E

            """,
            RouterScript.Change(plan.RouterChange!, plan.Router!, balancers));
        Assert.Equal([closed], plan.Change!.Items);
        Assert.Equal(["t7"], plan.Change.OpenedOrClosed);
        Assert.Equal(["10.2.0.7"], Assert.Single(plan.Change.Records).Removed["tasks.web"]);
    }

    private sealed class FollowingNode : IDisposable
    {
        private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory();
        private readonly LoadBalancerRules _balancers = new(firstCapacity: 1);
        private readonly string _config;
        private readonly OverlayStorage _storage;
        private readonly DaemonConfigReader _daemon;
        private DateTime _now = DateTime.UnixEpoch;
        private RouterModel _router = new();
        private HashSet<string> _open = [];
        private HashSet<string> _backends = [];

        public FollowingNode()
        {
            var files = new NetworkFiles(_directory.FullName);
            _config = Path.Combine(_directory.FullName, "config");
            _storage = new OverlayStorage(files, _config, State.ToMessage, NullLogger.Instance);
            _daemon = new DaemonConfigReader(_config, files.BootConfig, Assert.Fail);
        }

        public OverlayState State { get; } = new("n1", () => { });

        public int IncrementalPlans { get; private set; }

        public void ApplyAndCompare(bool daemonReadsChanges)
        {
            if (State.Plan(HostLink.Ethernet) is not { } plan)
            {
                return;
            }

            IncrementalPlans += plan.Change is null ? 0 : 1;
            _storage.Save(plan, daemonReadsChanges);

            // An agent's writes are further apart than the ticks of the file system's clock.
            _now = _now.AddSeconds(1);
            File.SetLastWriteTimeUtc(_config, _now);

            var restarted = new NetworkState();
            restarted.Apply(_storage.LoadSnapshot()!);
            Assert.Equal(ItemsOf(State.ToMessage()), ItemsOf(restarted.ToMessage()));
            foreach (var id in restarted.Nodes.Keys.Union(restarted.Tasks.Values.Select(task => task.NodeId)))
            {
                restarted.Avoid(id, State.Read((state, _) => state.AvoidanceOf(id)));
            }

            CompareOpen(plan, restarted);

            var tasks = State.Read((_, local) => local.ToList());
            if (RouterPlan.Of(restarted, tasks, "n1", HostLink.Ethernet) is not { } whole)
            {
                Assert.Null(plan.Router);
                _router = new RouterModel();
                return;
            }

            CompareRouter(plan, whole);
            Assert.Equal(AnswersOf(DaemonPlan.Of(restarted, tasks, whole.Self).ToConfig()), AnswersOf(_daemon.Read()));
        }

        public void Dispose() => _directory.Delete(recursive: true);

        private static List<string> ItemsOf(AssignmentsMessage message) =>
            [.. message.Changes.Select(change => change.ToString()).Order(StringComparer.Ordinal)];

        private static List<string> AnswersOf(DaemonConfig config)
        {
            var names = RandomChanges.Names.SelectMany(name => new[] { name, $"tasks.{name}" })
                .Concat(Enumerable.Range(0, 12).Select(task => $"t{task}")).Select(name => name.ToLowerInvariant());
            var answers = new List<string>();
            foreach (var network in config.Networks)
            {
                var addresses = Enumerable.Range(0, 32).Select(i => $"10.{1 + (i / 16)}.0.{i % 16}");
                answers.Add($"{network.Id} {network.Mtu}");
                answers.AddRange(names.Select(n => $"{n} {string.Join(' ', network.AddressesOf(n) ?? ["-"])}"));
                answers.AddRange(addresses.Select(address => $"{address} {network.NameOf(address)}"));
            }

            return answers;
        }

        private void CompareOpen(OverlayPlan plan, NetworkState whole)
        {
            var open = whole.Tasks.Values.Where(t => t.IsOpen || TaskView.Of(whole, t).IsLastResort(false));
            Assert.True(plan.Open.SetEquals(open.Select(t => t.Id)));
            Assert.True(plan.Lost.SetEquals(whole.Tasks.Values.Where(t => t.IsLost).Select(t => t.Id)));
            _open.SymmetricExceptWith(plan.Open);
            Assert.True(plan.Change is null || _open.SetEquals(plan.Change.OpenedOrClosed));
            _open = [.. plan.Open];
        }

        private void CompareRouter(OverlayPlan plan, RouterConfig whole)
        {
            _router.Run(plan.RouterChange is { } change
                ? RouterScript.Change(change, plan.Router!, _balancers)
                : RouterScript.Restore(plan.Router!, _balancers));
            var expected = new RouterModel();
            expected.Run(RouterScript.Restore(whole, new LoadBalancerRules()));
            Assert.Equal(expected.Describe(), _router.Describe());
            Assert.Subset(_router.Neighbours, expected.Neighbours);
            Assert.Equal((whole.Self, whole.IsNeeded), (plan.Router!.Self, plan.Router.IsNeeded));
            Assert.Empty(plan.Router.Links.ChangesFrom(whole.Links));
            Assert.Empty(plan.Router.Unreachable.ChangesFrom(whole.Unreachable));
            Assert.Empty(plan.Router.Replaced.ChangesFrom(whole.Replaced));

            // The UDP flows of these are deleted.
            _backends.ExceptWith(whole.UdpBackends.Keys);
            Assert.True(plan.RouterChange is null
                || _backends.SetEquals(plan.RouterChange.UdpBackends.Where(b => b.New is null).Select(b => b.Key)));
            _backends = [.. whole.UdpBackends.Keys];
        }
    }
}
