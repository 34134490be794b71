using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class QuorumRepairTests
{
    [Fact]
    public async Task Repair_KilledAtAnyStep_ForcesTheNewestLogOnce_AndRemovesOnlyManagersWithoutData()
    {
        for (var steps = 0; ; steps++)
        {
            using var swarm = await FiveAsync();
            swarm.Lose("m1", "m2", "m3");
            swarm.Holders.Add("m2");
            swarm.Logs["m4"] = (Term: 3, Index: 90);
            swarm.Logs["m5"] = (Term: 4, Index: 80);

            var wasKilled = await swarm.Model.KillAfterAsync(steps, swarm.RepairAsync);
            if (wasKilled)
            {
                Assert.Equal(0, await swarm.RepairAsync());
            }

            Assert.Equal(["backup", "m5 forces"], swarm.Model.Events.Distinct());
            Assert.Single(swarm.Model.Events, "m5 forces");
            Assert.Equal(["m1", "m3"], swarm.Model.Machines.Where(m => m.IsRemoved).Select(m => m.Name));
            Assert.Equal(NodeRole.Worker, swarm["m2"].Role);
            Assert.Equal(["m4", "m5"], swarm.Voters.Where(name => swarm[name].IsUp).Order());
            Assert.Equal(["ssh://m4", "ssh://m5"], swarm.Model.Contexts.Get("prod").Endpoints.Order());
            if (!wasKilled)
            {
                return;
            }
        }
    }

    [Fact]
    public async Task Repair_WaitsForAManagerThatReplaysItsLog()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3", "m4");
        swarm.EmptyAnswers = 2;

        Assert.Equal(0, await swarm.RepairAsync());

        Assert.Equal(["m1", "m2", "m3", "m4"], swarm.Model.Machines.Where(m => m.IsRemoved).Select(m => m.Name));
    }

    [Fact]
    public async Task Repair_KeepsAManagerWithAnAnonymousVolume()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3");
        var status = new SwarmTaskStatus { UnmountedVolumes = { "/data" } };
        swarm.Tasks.Add(new SwarmTask { NodeId = "m2", Spec = new TaskSpec(), Status = status });

        await swarm.RepairAsync();

        Assert.Equal(["m1", "m3"], swarm.Model.Machines.Where(m => m.IsRemoved).Select(m => m.Name));
    }

    [Fact]
    public async Task Repair_FindsAManagerThatOnlyTheSwarmHasNamed()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3", "m4");
        swarm.Model.Contexts.SetEndpoints("prod", ["ssh://m1"]);
        swarm.Model.Contexts.Write("prod", FollowedManagers.OwnFileName, []);
        swarm.Model.Contexts.Write("prod", FollowedManagers.FileName, ["node=m5 ssh://m5"]);

        Assert.Equal(0, await swarm.RepairAsync());

        Assert.Contains("m5 forces", swarm.Model.Events);
    }

    [Fact]
    public async Task Inventory_KeepsAMachineThatAnotherCommandHasAdded()
    {
        using var swarm = await FiveAsync();
        var contexts = swarm.Model.Contexts;
        contexts.Write("prod", FollowedManagers.OwnFileName, ["node=m1 ssh://m1"]);
        var inventory = new Inventory(contexts, "prod");
        contexts.Write("prod", FollowedManagers.OwnFileName, ["node=m1 ssh://m1", "node=m2 ssh://m2"]);

        inventory.Save([], [new Node { Id = "m1", Spec = new() }, new Node { Id = "m2", Spec = new() }]);

        Assert.Equal(["m1", "m2"], new Inventory(contexts, "prod").Urls.Keys.Order());
    }

    [Theory]
    [InlineData("quorum", "has quorum")]
    [InlineData("stopped", "m3: its machine answers, but not its swarmd")]
    [InlineData("no ssh", "manager m3 answers the others, but not ssh")]
    [InlineData("all", "First check this computer's connection(?s:.*)--from TARGET")]
    [InlineData("declined", "Give up m1, m2, m3, and make m4")]
    public async Task Repair_IsRefused_AndChangesNothing(string situation, string refusal)
    {
        using var swarm = await FiveAsync();
        swarm.Lose(situation switch
        {
            "all" => ["m1", "m2", "m3", "m4", "m5"],
            "declined" => ["m1", "m2", "m3"],
            "no ssh" => ["m1", "m2", "m4"],
            _ => ["m1", "m2"],
        });
        swarm["m3"].IsUp &= situation != "stopped";
        swarm["m3"].HasSsh &= situation != "no ssh";
        swarm.Holders.Add("m2");
        swarm.Agrees = situation != "declined";

        Assert.Matches(refusal, (await Assert.ThrowsAsync<CommandException>(swarm.RepairAsync)).Message);

        Assert.Empty(swarm.Model.Events);
        Assert.Equal(5, swarm.Model.Managers.Count());
    }

    [Fact]
    public async Task DryRun_NamesTheData()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3");
        swarm.Holders.Add("m2");
        swarm.Model.IsDryRun = true;

        Assert.Equal(0, await swarm.RepairAsync());

        Assert.Matches(@"m1: it holds no data.*\s+m2: .*\s+shop_db, which has no backup", $"{swarm.Model.Output}");
        Assert.Empty(swarm.Model.Events);
    }

    [Fact]
    public async Task Manager_WithTheFilesOfAProject_IsNotRemoved()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3");
        var task = new TaskSpec { Placement = new() { Constraints = { "node.id==m3" } } };
        swarm.Services.Add(new() { Spec = new() { Annotations = new() { Name = "site" }, Task = task } });

        await swarm.RepairAsync();

        Assert.Equal(["m1", "m2"], swarm.Model.Machines.Where(m => m.IsRemoved).Select(m => m.Name));
        Assert.Contains("the files of service site", $"{swarm.Model.Output}");
    }

    [Theory]
    [InlineData("m2", false)]
    [InlineData("m4", true)]
    public async Task Receiver_OfALostDatabase_IsNotRemoved(string server, bool isRemoved)
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3");
        var point = new RecoveryPoint { Time = new() };
        swarm.Backups.Add(new() { Volume = "db", NodeName = server, RecoveryPoint = point, ReceiverIds = { "m3" } });

        await swarm.RepairAsync();

        Assert.Equal(isRemoved, swarm["m3"].IsRemoved);
        Assert.DoesNotContain("whose backups reach", $"{swarm.Model.Output}");
    }

    [Fact]
    public async Task Managers_ThatReturnBeforeTheRepeatedCommand_AreNotGivenUp()
    {
        using var swarm = await FiveAsync();
        swarm.Lose("m1", "m2", "m3");
        for (var steps = 0; swarm["m5"].IsUp; steps++)
        {
            await swarm.Model.KillAfterAsync(steps, swarm.RepairAsync);
        }

        swarm.Model.Machines.ForEach(machine => machine.HasSsh = true);
        swarm.Model.Machines[..3].ForEach(machine => machine.IsUp = true);

        Assert.Equal(0, await swarm.RepairAsync());
        Assert.DoesNotContain("m4 forces", swarm.Model.Events);
        Assert.Equal(5, swarm.Model.Managers.Count(manager => manager.IsUp && !manager.IsRemoved));
    }

    private static async Task<LostSwarm> FiveAsync()
    {
        var swarm = new LostSwarm(5);
        await swarm.CreateAsync("m1", "m2", "m3", "m4", "m5");
        return swarm;
    }
}
