using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;
using SwarmOrleans.Tests.Unit.Remedies;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>The messages with which a manager of 0.2.0 restores a volume.</summary>
public sealed class OlderRestoreTests : IRepositories
{
    private readonly FakeRepository _repository = new();

    IRepository IRepositories.Open(TargetAccess access, string name, string password) => _repository;

    Task<string> IRepositories.DerivePasswordAsync(string password, string name, CancellationToken cancellationToken) =>
        Task.FromResult(password);

    [Fact]
    public async Task Restore_SwapsTheBackupIn_AndSetsTheFormerDataAside()
    {
        var stop = TestContext.Current.CancellationToken;
        var time = TimeProvider.System;
        await using var engine = new DirectoryEngine();
        Directory.CreateDirectory(engine.PathOf("data", "old"));
        var volumes = new VolumeAccess(engine, new StagingArea(engine, "n"), new DiskBudget(time), time);
        var wal = new WalAgent(null!, null!, null!, null!, this, time);
        var agent = new BackupAgent(volumes, null!, null!, null!, new(), null!, wal, this, time);
        var snapshot = new BackupSnapshot { Id = _repository.Add(new BackupSnapshot(), "new").SnapshotId };
        var command = new BackupCommand { Verb = BackupCommand.Types.Verb.Restore, Access = new(), Force = true };
        command.Items.Add(new BackupItem { Volume = "data", Snapshot = snapshot });
        var (manager, node) = DirectoryEngine.Pair();

        var serving = agent.ServeAsync(node, stop);
        await manager.SendAsync(command, stop);
        Assert.Equal("", (await manager.ReceiveAsync<BackupReply>(stop)).Error);
        await manager.SendAsync(new CopyIdentity { Id = "restored" }, stop);
        await serving;
        await manager.ReceiveAsync<Empty>(stop);

        var aside = Assert.Single((await engine.ListAsync(stop)).Local, name => name != "data");
        Assert.True(Directory.Exists(engine.PathOf(aside, "old")));
        Assert.Equal([engine.PathOf("data", "new")], Directory.GetFileSystemEntries(engine.PathOf("data")));
        Assert.Equal("restored", IdentityFiles.Read(Path.Combine(engine.Root, "data"))?.Id);
    }
}
