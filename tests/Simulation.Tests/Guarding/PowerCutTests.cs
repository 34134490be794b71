using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Guarding;

/// <summary>A power cut is not a failover (VOL-13). A database prefers its volume, and its machine goes off.</summary>
public sealed class PowerCutTests
{
    private SimWorld _world = null!;
    private SimAgent _home = null!;

    public static TheoryData<int> Seeds => [1, 2, 3, 4];

    private bool RunsElsewhere => _world.Agents.Values.Any(agent => agent != _home && agent.Machine.Running.Any());

    [Theory]
    [MemberData(nameof(Seeds))]
    public void WithAllManagers_TheTaskWaitsForItsNode(int seed) => Run(seed, async () =>
    {
        await CutPowerAsync(_world.Managers.Count);
        await _world.PauseAsync(120);
        CrashLeaderBriefly();
        await _world.PauseAsync(400);
        Assert.False(RunsElsewhere);

        _home.Start();
        await _world.PauseAsync(15);
        Assert.Single(_home.Machine.Running);
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void WithAQuorumOfManagers_TheTaskFailsOverAfterTenMinutes(int seed) => Run(seed, async () =>
    {
        await CutPowerAsync(managers: 2);
        await _world.PauseAsync(590);
        Assert.False(RunsElsewhere);

        await _world.PauseAsync(20);
        Assert.True(RunsElsewhere);
    });

    [Fact]
    public void Setting_EndsTheWait() => Run(1, async () =>
    {
        await CutPowerAsync(_world.Managers.Count);
        await _world.PauseAsync(60);
        var store = _world.Managers["m1"].Store;
        var cluster = store.Current.Cluster!.Clone();
        cluster.Spec.VolumeWait = new Duration();
        await store.CommitAsync(new StoreTransaction().Update(cluster), default);

        await _world.PauseAsync(5);
        Assert.True(RunsElsewhere);
    });

    [Theory]
    [MemberData(nameof(Seeds))]
    public void WithOnlyTheLeader_TheTaskFailsOverAtOnce_EvenSoonAfterAPowerCut(int seed) => Run(seed, async () =>
    {
        await CutPowerAsync(_world.Managers.Count);
        _home.Start();
        await _world.PauseAsync(30);

        _world.Managers[_world.Group.Leader!.Address].Crash();
        _home.PowerOff();
        await _world.PauseAsync(25);

        Assert.True(RunsElsewhere);
    });

    private void Run(int seed, Func<Task> story)
    {
        var scheduler = new SimScheduler(seed);
        _world = new SimWorld(scheduler, seed, managers: 3, agents: 3);
        scheduler.Run(
            async () =>
            {
                await _world.StartAsync();
                var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" };
                await new VolumeOperator(_world, new Random(seed)).CreateAsync(new ServiceSpec
                {
                    Annotations = new Annotations { Name = "db" },
                    Replicated = new ReplicatedService { Replicas = 1 },
                    Task = new TaskSpec
                    {
                        Container = new ContainerSpec { Image = "good:1", Mounts = { mount } },
                        Placement = new Placement { VolumeAffinity = VolumeAffinity.Prefer },
                    },
                });
                await _world.PauseAsync(20);
                _home = _world.Agents.Values.Single(agent => agent.Machine.Running.Any());
                await story();
            },
            TimeSpan.FromHours(1));
    }

    // The managers boot a minute later; the database's machine stays off.
    private async Task CutPowerAsync(int managers)
    {
        var off = _world.Managers.Values.Take(managers).ToList();
        foreach (var manager in off)
        {
            manager.Crash();
        }

        _home.PowerOff();
        await _world.PauseAsync(60);
        foreach (var manager in off)
        {
            manager.Start();
        }
    }

    private void CrashLeaderBriefly()
    {
        var leader = _world.Managers[_world.Group.Leader!.Address];
        leader.Crash();
        leader.Start();
    }
}
