using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>The server runs on node a, and b can receive its WAL.</summary>
public sealed class StreamRemedyTests : RemedyTest
{
    private readonly BackupWorld _world;

    public StreamRemedyTests()
    {
        _world = new BackupWorld(Store, Swarm.Time);
        MoreServices.Add(_world.Service);
        EachSecond = _world.StepAsync;
        Probed = () => BackupProblems.Of(View, Now);
    }

    [Fact]
    public async Task BackupStream_OfARefusedServer_EndsWithoutItsCause()
    {
        _world.Wal.Refusal = "the server has tablespaces";
        await StartAsync();
        Assert.Contains("only its scheduled backups, because the server has tablespaces", await CtlAsync("backup ls"));
        await RemedyAsync("remove the cause", () => _world.Wal.Refusal = "");
    }

    [Fact]
    public async Task BackupStream_OfARefusedServer_EndsWithTheLabel()
    {
        _world.Wal.Refusal = "the server has tablespaces";
        await StartAsync();
        await RemedyAsync("accept that", choice: 1);
    }

    [Theory]
    [InlineData(Verb.Receive, "remove the cause, if it has one")]
    [InlineData(Verb.Upload, "remove the cause; the upload")]
    public async Task BackupStream_OfAFailingReceiver_EndsWithoutItsCause(Verb verb, string remedy)
    {
        _world.Wal.Faults.Add(("b", verb));
        await StartAsync();
        Assert.EndsWith("it is broken", (await RemedyAsync(remedy, _world.Wal.Faults.Clear)).Cause);
    }

    [Fact]
    public async Task BackupStream_OnItsOwnNode_EndsWithAnotherReceiver()
    {
        _world.Wal.Faults.Add(("b", Verb.Prepare));
        await StartAsync();
        await PassAsync(120);
        await RemedyAsync("remove the cause on one of them", _world.Wal.Faults.Clear);
    }

    [Fact]
    public async Task BackupStream_OfADeadReceiver_EndsWithItsStart()
    {
        await StartAsync();
        SetState("b", NodeStatus.Types.State.Down);
        await RemedyAsync("remove the cause on one of them", () => SetState("b", NodeStatus.Types.State.Ready));
    }

    private async Task StartAsync()
    {
        await CtlAsync("service create --name db --image good --mount type=volume,src=db,dst=/data "
            + "--label swarmorleans.backup=postgres");
        await PassAsync(10);
        AddNode("b");
        var settings = new BackupSettings { Schedule = "@daily", KeepLast = 9, PauseLimit = new(), Continuous = true };
        Create(new BackupTarget { Id = BackupTarget.RowId, Access = new() { Url = "/target" }, Settings = settings });
        await PassAsync(30);
    }
}
