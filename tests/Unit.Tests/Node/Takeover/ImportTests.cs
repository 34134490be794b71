using System.Net;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Daemon.Migrating;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Store.Trying;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class ImportTests
{
    private readonly DockerSwarm _swarm = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task RoleConstraints_KeepTheirTasks_AndGetNoNewOnes()
    {
        _swarm.Run("on-manager", "b", s => s.Task.Placement.Constraints.Add("node.role == manager"));
        _swarm.Run("on-workers", "c", s =>
        {
            s.Global = new GlobalService();
            s.Task.Placement.Constraints.Add("node.role!=manager");
        });
        await using var import = _swarm.Import();

        Assert.Empty(await import.FindStoppedTasksAsync(Stop));
        Assert.Equal(1, await TasksAfterReconcilingAsync(import, "on-workers"));
        Assert.Equal("swarmd", Assert.Single(import.View.Nodes.WithRole(NodeRole.Manager)).Id);
        Assert.True(import.View.Find<Node>("swarmd").IsDrained());
        Assert.Equal(["a", "b", "c"], import.View.All<NodeSession>().Where(s => s.ManagerId == MemberEngines.ImportedSession).Select(s => s.Id).Order());
    }

    [Fact]
    public async Task UsedUpAttempts_StayUsedUp()
    {
        var service = _swarm.Run("failing", null, s => s.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.Any, MaxAttempts = 1 });
        _swarm.Add(ControlWorld.TaskOf(service, "first", TaskState.Failed, TaskState.Shutdown, "c"));
        _swarm.Add(ControlWorld.TaskOf(service, "second", TaskState.Failed, TaskState.Shutdown, "c"));
        await using var import = _swarm.Import();

        Assert.Equal(2, await TasksAfterReconcilingAsync(import, "failing"));
    }

    [Fact]
    public async Task WhatTheTakeoverChanged_IsRestored()
    {
        var service = _swarm.Run("db", null, s => s.Task.Placement.Constraints.Add("node.role == manager"));
        _swarm.Cluster.UnlockKeys.Add(ClusterLocking.Stored(UnlockKey.Create()));
        var original = _swarm.State();
        (service.PreviousSpec, service.Spec, service.SpecVersion) = (service.Spec, RoleConstraints.ToLabels(service.Spec), service.Meta.Version);
        _swarm.Add(ControlWorld.TaskOf(service, "later", TaskState.Running, nodeId: "b"));
        _swarm.Node("b").Role = NodeRole.Worker;
        _swarm.Node("b").Spec.Annotations.Labels[RoleConstraints.Label] = "true";
        _swarm.Cluster.UnlockKeys.Clear();
        await using var import = _swarm.Import(original);

        Assert.Equal(original.Find<Service>("db"), import.View.Find<Service>("db"));
        Assert.Equal(1u, import.View.Find<SwarmTask>("later")!.SpecVersion.Index);
        Assert.Equal(original.Cluster.UnlockKeys, import.View.Cluster!.UnlockKeys);
        Assert.Empty(import.View.Find<Node>("b")!.Spec.Annotations.Labels);
        Assert.Empty(await import.FindStoppedTasksAsync(Stop));
    }

    [Theory]
    [InlineData("node.role==manager", "node.labels.swarmorleans.former-manager==true")]
    [InlineData(" Node.Role != Worker", "node.labels.swarmorleans.former-manager==true")]
    [InlineData("node.role == worker", "node.labels.swarmorleans.former-manager!=true")]
    [InlineData("node.role!=manager", "node.labels.swarmorleans.former-manager!=true")]
    [InlineData("node.labels.role==manager", "node.labels.role==manager")]
    [InlineData("no operator", "no operator")]
    public void RoleConstraint_BecomesALabel_AndReturns(string constraint, string expected)
    {
        var spec = _swarm.Run("web", null, s => s.Task.Placement.Constraints.Add(constraint)).Spec;

        Assert.Equal([expected], RoleConstraints.ToLabels(spec).Task.Placement.Constraints);
        Assert.Equal(spec, RoleConstraints.Restore(RoleConstraints.ToLabels(spec), spec));
    }

    [Fact]
    public async Task Report_NamesExactlyWhatRestarts()
    {
        _swarm.Run("traefik", "b", DockerSwarm.MountSocket);
        _swarm.Run("on-a-worker", "c", DockerSwarm.MountSocket);
        _swarm.Run("opted-out", "a", s =>
        {
            DockerSwarm.MountSocket(s);
            s.Annotations.Labels[DockerSocketMount.Label] = "engine";
        });
        _swarm.Run("misplaced", "c", s => s.Task.Placement.Constraints.Add("node.hostname==a"));
        _swarm.Run("new-credentials", "a", s => s.Task.Placement.Constraints.Add("node.role==manager")).Spec.Task.Container.PullOptions = new() { RegistryAuth = "new" };

        var report = await ImportChecks.ReportAsync(_swarm.State(), isBackup: false, allowsUntested: false, _swarm.Time, Stop);
        TakeoverChecks.Add(report, _swarm.State(), "a", "10.0.0.1:2377", "copy");

        Assert.Empty(report.Blockers);
        Assert.Equal(["service misplaced", "service traefik", "service new-credentials"], report.Restarts.Select(line => line.Split(':')[0]));
    }

    [Fact]
    public void Report_NamesTheServicesThatBeginToWaitForTheirData()
    {
        _swarm.Run("web", "a");
        _swarm.Run("proxy", "a", DockerSwarm.MountSocket);
        _swarm.Run("cache", "b", spec => AddVolume(spec, "/var/cache/app"));
        _swarm.Run("db", "c", spec => AddVolume(spec, "/data"));
        _swarm.Run("on-each-node", "c", spec => AddVolume(spec, "/data")).Spec.Global = new GlobalService();

        var report = ImportChecks.Report(_swarm.State(), allowsUntested: false, _swarm.Time.GetUtcNow());

        Assert.Matches("their data: db\\. .*volume-affinity=prefer", string.Join('\n', report.Differences));

        static void AddVolume(ServiceSpec spec, string path) => spec.Task.Container.Mounts.Add(
            new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = path });
    }

    [Theory]
    [InlineData("FIPS")]
    [InlineData("root CA's key")]
    [InlineData("rotation")]
    [InlineData("update is in progress for web")]
    [InlineData("cluster volumes")]
    [InlineData("secrets with a driver")]
    [InlineData("unknown fields in web")]
    [InlineData("service web is invalid")]
    [InlineData("Docker 24.0.7 on c is untested")]
    [InlineData("managers must be ready")]
    [InlineData("paused update of web")]
    public void Blocker_IsReported(string text)
    {
        var web = _swarm.Run("web", "a", s => s.Task.Placement.Constraints.Add("node.role==manager"));
        var named = new Annotations { Name = "named" };
        _ = text switch
        {
            "FIPS" => _swarm.Cluster.Fips = true,
            "root CA's key" => _swarm.Cluster.RootCa.CaKey = ByteString.Empty,
            "rotation" => _swarm.Cluster.RootCa.RootRotation = new RootRotation(),
            "update is in progress for web" => web.UpdateStatus = new UpdateStatus { State = UpdateStatus.Types.UpdateState.Updating },
            "cluster volumes" => _swarm.Add(new Volume { Id = "v", Spec = new VolumeSpec { Annotations = named } }),
            "secrets with a driver" => _swarm.Add(new Secret { Id = "s", Spec = new SecretSpec { Annotations = named, Driver = new Driver() } }),
            "unknown fields in web" => web.Spec.Task.Restart = RestartPolicy.Parser.ParseFrom([0x78, 1]),
            "service web is invalid" => web.Spec.Task.Container.Image = "",
            "Docker 24.0.7 on c is untested" => _swarm.Node("c").Description.Engine.EngineVersion = "24.0.7",
            "managers must be ready" => _swarm.Node("b").Status.State = NodeStatus.Types.State.Down,
            _ => (object)(web.UpdateStatus = new UpdateStatus { State = UpdateStatus.Types.UpdateState.Paused }),
        };

        var report = ImportChecks.Report(_swarm.State(), allowsUntested: false, _swarm.Time.GetUtcNow());
        TakeoverChecks.Add(report, _swarm.State(), "a", "10.0.0.1:2377", "copy");

        Assert.Contains(text, Assert.Single(report.Blockers), StringComparison.Ordinal);
        Assert.Equal(text.Contains("untested", StringComparison.Ordinal), ImportChecks.Report(_swarm.State(), allowsUntested: true, _swarm.Time.GetUtcNow()).Differences.Exists(d => d.Contains(text, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Staging_KeepsSwarmdFromStarting_UntilDockerIsReleased()
    {
        var directory = Directory.CreateTempSubdirectory("import-").FullName;
        try
        {
            _swarm.Run("web", "c");
            _swarm.Add(new Secret { Id = "s", Spec = new SecretSpec { Annotations = new Annotations { Name = "password" }, Data = ByteString.CopyFromUtf8("hidden") } });
            var state = _swarm.State();
            await using var trial = new SwarmImport(state, state, "swarmd", isBackup: false, _swarm.Time);
            await using var import = new SwarmImport(state, state, "swarmd", isBackup: false, _swarm.Time);
            await import.StageAsync(directory, IPEndPoint.Parse("10.0.0.1:2377"), Stop);
            using var journal = MigrationJournal.Open(directory, MigrationKind.FromDocker);
            journal.Begin(new JournalEntry { Step = MigrationStep.Imported, ClusterId = "cluster", NodeId = "swarmd", Address = "10.0.0.1:2377" });

            Assert.Contains("swarmd migrate from-docker", Assert.Throws<MigrationException>(() => MigrationJournal.RequireStartable(directory)).Message, StringComparison.Ordinal);
            Assert.Contains("another swarmd migrate", Assert.Throws<MigrationException>(() => MigrationJournal.Open(directory, MigrationKind.FromDocker)).Message, StringComparison.Ordinal);
            await journal.StepAsync(MigrationStep.Frozen, "", TextWriter.Null, () => throw new InvalidOperationException("a recorded step was repeated"));
            await journal.StepAsync(MigrationStep.Released, "", TextWriter.Null, () => Task.CompletedTask);
            MigrationJournal.RequireStartable(directory);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    [Theory]
    [InlineData("# SWARMD_OPTIONS=\"--join-addr MANAGER:4242\"\nSWARMD_OPTIONS=\"\"\n", null)]
    [InlineData("SWARMD_OPTIONS=\"--listen-web 127.0.0.1:4280 --allow-device /dev/dri\"\n", null)]
    [InlineData("SWARMD_OPTIONS=\"--join-addr m:4242\"\n", "--join-addr")]
    [InlineData("SWARMD_OPTIONS='--standby -d /srv'\r\n", "-d")]
    [InlineData("SWARMD_OPTIONS=--listen-remote-api=:4242\n", "--listen-remote-api")]
    public void UnitOptions_ThatContradictTheTakeover_AreFound(string options, string? conflict) => Assert.Equal(conflict, InstalledService.ConflictIn(options));

    private async Task<int> TasksAfterReconcilingAsync(SwarmImport import, string serviceId)
    {
        var trial = new TrialStore(import.View, _swarm.Time);
        await new ServiceRunner(trial, new RandomIdSource(new Random(1)), _swarm.Time).ReconcileAsync(serviceId, Stop);
        return trial.Current.Tasks.OfService(serviceId).Count;
    }
}
