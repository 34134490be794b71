using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>Where a project's volumes are not what its file says: other options, and an image's own volumes.</summary>
public sealed class DeployedVolumeTests
{
    private readonly ClaimWorld _world = new();
    private readonly RandomIdSource _ids = new(new Random(2));

    [Theory]
    [InlineData("/old", "/new", "has the options \"device=/old\", but the file gives it the options \"device=/new\"")]
    [InlineData("", "/new", "has no driver options, but the file gives it the options \"device=/new\"")]
    [InlineData("/old", "", "has the options \"device=/old\", but the file gives it no driver options")]
    [InlineData("/old", "/old/", "")]
    [InlineData("/old", null, "")]
    public async Task Volume_WithOtherOptions_IsNamedWithBoth(string present, string? wanted, string warning)
    {
        var options = present.Length > 0 ? $"device={present}" : "";
        var inventory = new VolumeInventory { Local = { "data" }, HasOptions = true, Options = { ["data"] = options } };
        await _world.Catalog.ReportAsync("a", inventory, CancellationToken.None);
        var spec = SpecOf("db", "data");
        var mount = spec.Task.Container.Mounts[0];
        mount.VolumeOptions = wanted is null ? null : new() { Labels = { spec.Annotations.Labels } };
        mount.VolumeOptions?.DriverConfig = wanted == "" ? null : new Driver { Options = { ["device"] = wanted } };

        foreach (var warnings in (string[])[await DeployAsync(spec), await DeployAsync(spec)])
        {
            Assert.Equal(warning.Length > 0, warnings.Contains($"volume data on a {warning}"));
        }
    }

    [Fact]
    public async Task ChangedOptions_OfADeployedService_AreRefusedWithBoth()
    {
        var spec = SpecOf("db", "data");
        await DeployAsync(spec);
        spec.Task.Container.Mounts[0].VolumeOptions = new() { DriverConfig = new() { Options = { ["size"] = "1g" } } };

        var refusal = await Assert.ThrowsAsync<UseCaseException>(() => DeployAsync(spec));

        Assert.Contains("from no driver options to the options \"size=1g\"", refusal.Message);
    }

    [Fact]
    public void Options_HaveNoCredentials()
    {
        var options = new Dictionary<string, string> { ["o"] = "user=me%hush,password=a,,hush,addr=nas,ro" };

        Assert.Equal("o=addr=nas,password=***,ro,user=***", VolumeSources.DescribeOptions("local", options));
        Assert.Equal("driver=sshfs", VolumeSources.DescribeOptions("sshfs:latest", options));
    }

    [Theory]
    [InlineData(true, "", false)]
    [InlineData(true, "data", true)]
    [InlineData(false, "", true)]
    public async Task Migration_WaitsOnlyForANamedVolume(bool isAwaited, string mounts, bool waits)
    {
        var migration = SpecOf("migrate", mounts);
        migration.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        AnonymousVolumes.SetImageTargets(migration.Task, ["/var/lib/db"]);
        var web = SpecOf("web", "");
        var completed = ServiceDependency.Types.Condition.Completed;
        web.DependsOn.AddRange(isAwaited ? [new() { Service = "migrate", Condition = completed }] : []);
        _world.Completes = task => task.ServiceAnnotations.Name == "migrate";
        await DeployAsync(migration, web);
        await _world.DrainAsync(_world.View.LocalVolumes.ClaimsBy("migrate").First().NodeId);

        AnonymousVolumes.SetImageTargets(migration.Task, []);
        migration.Task.Container.Args.Add("2");
        await DeployAsync(migration);

        var run = _world.View.All<SwarmTask>().Single(task => task.Spec.Container.Args.Count > 0);
        Assert.Equal(waits ? TaskState.Pending : TaskState.Complete, run.Status.State);
        Assert.All(_world.View.All<VolumeClaim>(), claim => Assert.Empty(claim.Warning));
    }

    [Theory]
    [InlineData("data", "/m0/data", true)]
    [InlineData("/srv/db", "/m0/data", true)]
    [InlineData("data:ro", "/m0/data", false)]
    [InlineData("data", "/m0", false)]
    [InlineData("data", "/m01/data", false)]
    public async Task ImageVolume_BelowAMount_IsMissingFromItsBackup(string mount, string declared, bool isMissing)
    {
        await _world.DeployAsync(ClaimWorld.Spec("db", mount));
        var task = _world.Tasks("db")[0].Clone();
        task.Status.Container = new ContainerStatus { ContainerId = "c" };
        task.Status.NestedVolumes.AddRange(
            SwarmOrleans.Agent.Volumes.ImageVolumeCheck.NestedAmong(task.Spec.Container, [declared]));
        _world.Commit(new StoreTransaction().Update(task));

        var unit = BackupUnits.Of(_world.View).Single(unit => unit.IsVolume);
        Assert.Equal(isMissing ? [declared] : [], BackupCommands.MissingFrom(_world.View, unit).Keys.ToList());
        Assert.Empty(BackupCommands.MissingFrom(_world.View, unit with { Mode = BackupMode.Command }));
    }

    private static ServiceSpec SpecOf(string name, string mounts)
    {
        var spec = ClaimWorld.Spec(name, mounts, affinity: VolumeAffinity.Require);
        spec.Annotations.Labels["com.docker.stack.namespace"] = "shop";
        spec.Task.Project = new ProjectService { Project = "shop", Service = name };
        return spec;
    }

    // Returns the warnings.
    private async Task<string> DeployAsync(params ServiceSpec[] specs)
    {
        var stacks = new StackDeployments(_world.Store, _ids, new FakeTimeProvider(_world.Now));
        var request = new DeployStackRequest { Name = "shop", Services = { specs } };
        var warnings = string.Join('\n', (await stacks.ReleaseAsync(request, CancellationToken.None)).Warnings);
        await _world.SettleAsync();
        return warnings;
    }
}
