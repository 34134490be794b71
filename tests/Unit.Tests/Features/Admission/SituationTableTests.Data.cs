using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Releases;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>The situations of volumes and databases.</summary>
public sealed partial class SituationTableTests
{
    private const string Share = "volumes: {data: {driver_opts: {type: nfs, o: addr=192.0.2.1, device: ':/db'}}}";

    private static Dictionary<string, Row> DataRows => new()
    {
        ["machine that has joined again"] = new(t => t.RejoinedAsync(), "a", "b"),
        ["database in the image's volume"] = new(t => t.NestedDatabaseAsync(), Refused, Silent),
        ["two servers on a share"] = new(t => t.SharedDatabaseAsync(), Refused, Silent),
        ["renamed volume"] = new(t => t.OtherVolumeAsync(), Refused, Silent, NoField),
        ["volume left on purpose"] = new(t => t.ConsentAsync(), Warned, Silent, NoField),
        ["rollback to another volume"] = new(t => t.KeptMountAsync(), "good:1 on shop_next", "good:1 on shop_data"),
        ["older database server"] = new(t => t.OlderServerAsync(), Refused, Silent),
        ["directory of a removed service"] = new(t => t.ForgottenDirectoryAsync(), "forgotten", "expected")
        {
            Fronts = [.. WithRevisions, FrontEnd.DockerApi],
        },
        ["rollback onto newer data"] = new(t => t.NewerDataAsync(), Warned, Silent) { Fronts = WithFiles },
        ["database that is being upgraded"] = new(t => t.UpgradingAsync(), Refused, Silent),
        ["twin on a volume"] = new(t => t.TwinAsync(), Warned, Silent),
        ["volume with other options"] = new(t => t.OtherOptionsAsync(), Warned, Silent),
        ["task that leaves its data"] = new(t => t.LeavesDataAsync(), Warned, Silent),
    };

    private static VolumeCopy CopyOnA() =>
        new() { Id = VolumeCopy.IdOf("a", "shop_data"), NodeId = "a", Volume = "shop_data" };

    // Its neighbour has an outdated copy.
    private async Task<string> RejoinedAsync()
    {
        AddNode("b");
        await CtlAsync("node pause a");
        await DeployAsync(new Edit { Keys = Volume });
        await CtlAsync("node activate a");
        await CtlAsync("node rm --force b");
        var claim = Assert.Single(View.All<VolumeClaim>());
        var copy = CopyOnA();
        copy.Identity = new CopyIdentity { Id = "copy", ClusterId = "cluster", WriterClaimId = claim.Id };
        copy.Identity.WriterVersion = claim.Meta.Version.Index - (_isHarmful ? 0u : 1u);
        Create(copy);
        var answer = await ChangeAsync(new() { Image = "good:2" });
        Assert.False(_isHarmful && answer.Text.Contains("Warning: shop_web.1", StringComparison.Ordinal));
        return Assert.Single(View.All<VolumeClaim>()).NodeId;
    }

    private async Task<string> NestedDatabaseAsync()
    {
        var front = Front;
        Front = FrontEnd.Stack;
        var variables = _isHarmful ? "" : "\n    environment: [PGDATA=/var/lib/postgresql/own]";
        var keys = $"volumes: ['data:/var/lib/postgresql']{variables}";
        await DeployAsync(new Edit { Image = "postgres:15", Keys = keys });
        Front = front;
        Change<SwarmTask>(Swarm.Serving("web")[0].Id, t => t.Status.NestedVolumes.Add("/var/lib/postgresql/data"));
        return await AskAsync(new() { Image = "postgres:15.1" }, "would empty the database");
    }

    private async Task<string> SharedDatabaseAsync()
    {
        Footer = Share;
        var image = _isHarmful ? "postgres:15" : "good:1";
        await DeployAsync(new Edit { Image = image, Keys = "volumes: ['data:/var/lib/postgresql/data']" });
        return await AskAsync(new() { Replicas = 2 }, "two database servers");
    }

    private async Task DeployOnDisksAsync(Edit edit)
    {
        Swarm.Disks ??= new FakeDisks(Swarm);
        Footer = "volumes: {data: , next: }";
        await DeployAsync(edit);
    }

    private async Task WriteAsync(bool writes, string path = "/data/rows")
    {
        if (writes)
        {
            Swarm.Disks!.Write(Swarm.Serving("web").Single(), path, "row");
        }

        await PassAsync(3);
    }

    // Its neighbour's volume is empty.
    private async Task<string> OtherVolumeAsync()
    {
        await DeployOnDisksAsync(new Edit { Volume = "data" });
        await WriteAsync(_isHarmful);
        return await AskAsync(new() { Volume = "next" }, "would leave the data in shop_data on a behind");
    }

    private async Task<string> ConsentAsync()
    {
        await DeployOnDisksAsync(new Edit { Volume = "data" });
        await WriteAsync(_isHarmful);
        return await AskAsync(new() { Volume = "next", Setting = "leave-data=shop_data" }, "leaves shop_data behind");
    }

    // Its neighbour has written nothing to the second volume.
    private async Task<string> KeptMountAsync()
    {
        await DeployOnDisksAsync(new Edit { Volume = "data" });
        await DeployAsync(new Edit { Volume = "next", Image = "good:2" });
        await WriteAsync(_isHarmful);
        Assert.True((await ChangeAsync(new() { RollsBack = true })).IsAccepted);
        return $"{Swarm.Images("web")} on {Swarm.Serving("web").Single().Spec.Container.Mounts.Single().Source}";
    }

    private async Task<string> OlderServerAsync()
    {
        await DeployOnDisksAsync(new Edit { Image = "mysql:8.4.2", Keys = "volumes: ['data:/var/lib/mysql']" });
        await WriteAsync(writes: true, "/var/lib/mysql/rows");
        return await AskAsync(new() { Image = _isHarmful ? "mysql:8.0" : "mysql:8.4.1" }, "version 8.0 cannot read");
    }

    // Its neighbour belongs to a stack, which remembers its data.
    private async Task<string> ForgottenDirectoryAsync()
    {
        Swarm.Disks = new FakeDisks(Swarm);
        await CtlAsync("service create --name shop_web --image good:1 --reserve-memory 10MiB "
            + "--mount type=bind,src=/srv/db,dst=/data"
            + (_isHarmful ? "" : " --label com.docker.stack.namespace=shop"));
        await PassAsync(10);
        await WriteAsync(writes: true);
        Assert.True((await ChangeAsync(new() { Removes = true })).IsAccepted);
        return View.LocalVolumes.Copy("a", "/srv/db")?.ExpectedSource is null ? "forgotten" : "expected";
    }

    private async Task<string> NewerDataAsync()
    {
        await DeployAsync(new Edit { Keys = Volume }, new Edit("other"));
        var web = new Edit { Image = _isHarmful ? "good:2" : "good:1", Megabytes = 20 };
        await DeployAsync(web, new Edit("other") { Image = "missing:2" });
        return await AskAsync(new() { RollsBack = true }, "earlier version cannot read");
    }

    private async Task<string> UpgradingAsync()
    {
        await DeployAsync(new Edit { Keys = Volume });
        var serviceId = _isHarmful ? Swarm.Serving("web")[0].ServiceId : "other";
        Create(new VolumeRestore
        {
            Id = "upgrade",
            Volume = "shop_data",
            TargetNodeId = "a",
            Progress = new RestoreProgress { GroupId = "upgrade" },
            Plan = new RestorePlan { Upgrade = new() { ServiceId = serviceId, Former = new(), Next = new() } },
        });
        return await AskAsync(new() { Image = "good:2" }, "is changing its version");
    }

    private async Task<string> TwinAsync()
    {
        await DeployAsync(new Edit { Keys = Volume }, new Edit("other") { Image = "writer:1", Keys = Volume });
        return await AskAsync(new() { Image = _isHarmful ? "writer:1" : "good:2" }, "runs the same command");
    }

    private async Task<string> OtherOptionsAsync()
    {
        await DeployAsync(new Edit { Keys = Volume });
        Create(new VolumeCopy(CopyOnA()) { Options = _isHarmful ? "type=tmpfs" : "" });
        return await AskAsync(new() { Image = "good:2" }, "tasks use it as it is");
    }

    private async Task<string> LeavesDataAsync()
    {
        await DeployAsync(new Edit { Keys = Volume, Policy = "prefer" });
        AddNode("b");
        PauseIfHarmful("a");
        return await AskAsync(new() { Image = "good:2" }, "starts without that data");
    }
}
