using System.Security.Cryptography;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Clusters;
using SwarmOrleans.Control.Nodes;
using static SwarmOrleans.Tests.Unit.Control.ControlWorld;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>The cluster's settings through the control API (API-30).</summary>
public sealed class ClusterTests : IAsyncDisposable
{
    private readonly ControlWorld _world = new();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    [Covers("AT-API-33", "TestValidateClusterSpec")]
    public async Task SettingsOutOfRange_AreRefused()
    {
        var cluster = await CreateAsync();
        await InvalidAsync("a cluster spec is required", () => _world.Clusters.UpdateAsync(cluster.Id, cluster.Meta.Version, null, null, Stop));
        await InvalidAsync("cluster_id and cluster_version", () => _world.Clusters.UpdateAsync(cluster.Id, null, cluster.Spec, null, Stop));
        await InvalidAsync("minimum certificate expiry time is 30m0s", () => UpdateAsync(s => s.CaConfig = new CAConfig { NodeCertExpiry = Minutes(29) }));
        await InvalidAsync("heartbeat time period cannot be a negative duration", () => UpdateAsync(s => s.Dispatcher = new DispatcherConfig { HeartbeatPeriod = Minutes(-1) }));
        await InvalidAsync("modification of cluster name is not allowed", () => UpdateAsync(s => s.Annotations.Name = "other"));
        await InvalidAsync("modification of cluster name is not allowed", () => UpdateAsync(s => s.Annotations = null));
#pragma warning disable CS0612 // Old clients still send it.
        await InvalidAsync("only bcrypt", () => UpdateAsync(s => s.AcceptancePolicy = new AcceptancePolicy
        {
            Policies = { new AcceptancePolicy.Types.RoleAdmissionPolicy { Secret = new() { Alg = "plain" } } },
        }));
#pragma warning restore CS0612
        await UpdateAsync(s => s.CaConfig = new CAConfig { NodeCertExpiry = Minutes(30) });
    }

    [Fact]
    public async Task BackupPolicy_NeedsAnRsaPublicKey()
    {
        await CreateAsync();
        using RSA key = RSA.Create(2048), weak = RSA.Create();
        using var elliptic = ECDsa.Create();
        weak.KeySize = 1024;
        await InvalidAsync("must not contain a private key", () => SetAsync(key.ExportPkcs8PrivateKeyPem()));
        await InvalidAsync("at least 2048 bits", () => SetAsync(weak.ExportSubjectPublicKeyInfoPem()));
        await InvalidAsync("one RSA public key", () => SetAsync(elliptic.ExportSubjectPublicKeyInfoPem()));
        await InvalidAsync("one RSA public key", () => SetAsync("ssh-rsa AAAA"));
        await InvalidAsync("between 1m and", () => UpdateAsync(s => s.BackupPolicy = new BackupPolicy { Interval = Minutes(0) }));

        await SetAsync(key.ExportSubjectPublicKeyInfoPem());
        Assert.Empty((await SetAsync("")).Spec.BackupPolicy.PublicKey);

        Task<Cluster> SetAsync(string pem) => UpdateAsync(s => s.BackupPolicy = new BackupPolicy { PublicKey = pem });
    }

    [Theory]
    [InlineData(null, false, true)]
    [InlineData("overlay", false, true)]
    [InlineData("overlay", true, false)]
    [InlineData("bridge", false, false)]
    public async Task EncryptNetworks_AppliesToNewOverlayNetworks(string? driver, bool isIngress, bool isEncrypted)
    {
        await CreateAsync();
        await UpdateAsync(spec => spec.EncryptNetworks = true);
        var wanted = new NetworkSpec
        {
            Annotations = new Annotations { Name = "shop" },
            DriverConfig = driver is null ? null : new Driver { Name = driver },
            Ingress = isIngress,
        };

        var network = await _world.Networks.CreateAsync(wanted, Stop);

        Assert.Equal(isEncrypted, network.Spec.DriverConfig.Options.ContainsKey("encrypted"));
    }

    [Fact]
    [Covers("AT-API-34", "TestUpdateCluster")]
    public async Task Update_ReplacesTheSpec_AtItsPresentVersion()
    {
        var cluster = await CreateAsync();
        var updated = await UpdateAsync(s => s.Orchestration = new OrchestrationConfig { TaskHistoryRetentionLimit = 9 });
        Assert.Equal(9, updated.Spec.Orchestration.TaskHistoryRetentionLimit);
        Assert.Equal(cluster.RootCa.JoinTokens, updated.RootCa.JoinTokens);
        await RefusedAsync(UseCaseError.FailedPrecondition, "update out of sequence", () => _world.Clusters.UpdateAsync(
            cluster.Id, cluster.Meta.Version, cluster.Spec, null, Stop));
        await RefusedAsync(UseCaseError.NotFound, "cluster nothing not found", () => _world.Clusters.UpdateAsync(
            "nothing", cluster.Meta.Version, cluster.Spec, null, Stop));
    }

    [Fact]
    [Covers("AT-API-34", "TestUpdateClusterRotateToken")]
    public async Task RotatedToken_ChangesAlone()
    {
        var before = await CreateAsync();
        var worker = await RotateAsync(new KeyRotation { WorkerJoinToken = true });
        Assert.NotEqual(before.RootCa.JoinTokens.Worker, worker.RootCa.JoinTokens.Worker);
        Assert.Equal(before.RootCa.JoinTokens.Manager, worker.RootCa.JoinTokens.Manager);
        var manager = await RotateAsync(new KeyRotation { ManagerJoinToken = true });
        Assert.Equal(worker.RootCa.JoinTokens.Worker, manager.RootCa.JoinTokens.Worker);
        Assert.NotEqual(worker.RootCa.JoinTokens.Manager, manager.RootCa.JoinTokens.Manager);
        Assert.Equal(worker.RootCa.JoinTokens.Worker.Split('-')[2], manager.RootCa.JoinTokens.Manager.Split('-')[2]);
    }

    [Fact]
    [Covers("AT-API-34", "TestGetClusterWithSecret", "TestListClustersWithSecrets")]
    public async Task Keys_NeverLeave()
    {
        var stored = await CreateAsync();
        foreach (var shown in new[] { stored, Assert.Single(await _world.Clusters.ListAsync(null, Stop)), await UpdateAsync(_ => { }) })
        {
            Assert.DoesNotContain("hidden", shown.ToString(), StringComparison.Ordinal);
            Assert.Empty(shown.RootCa.CaKey);
            Assert.Empty(shown.RootCa.RootRotation.CaKey);
            Assert.Empty(shown.Spec.CaConfig.SigningCaKey);
            Assert.Empty(shown.UnlockKeys);
            Assert.Empty(shown.NetworkBootstrapKeys);
            Assert.NotEmpty(shown.RootCa.JoinTokens.Worker);
        }

        Assert.NotEmpty(_world.Store.Current.Cluster!.UnlockKeys);
        await InvalidAsync("cluster_id", () => _world.Clusters.GetAsync("", Stop));
    }

    [Fact]
    [Covers("TestGetCluster", "TestListClusters")]
    public async Task Cluster_IsFoundByIdAndName()
    {
        var cluster = await CreateAsync();
        await RefusedAsync(UseCaseError.NotFound, "cluster nothing not found", () => _world.Clusters.GetAsync("nothing", Stop));
        await IsAsync(1, null);
        await IsAsync(1, new() { Names = { "default", "other" } });
        await IsAsync(0, new() { Names = { "other" } });
        await IsAsync(1, new() { NamePrefixes = { "def" } });
        await IsAsync(1, new() { IdPrefixes = { cluster.Id } });
        await IsAsync(0, new() { IdPrefixes = { "x" } });

        async Task IsAsync(int count, ListClustersRequest.Types.Filters? filters) => Assert.Equal(count, (await _world.Clusters.ListAsync(filters, Stop)).Count);
    }

    [Fact]
    [Covers("TestUpdateClusterRotateUnlockKey")]
    public async Task Autolock_MakesAKey_WhichCanBeReplaced()
    {
        await CreateAsync(c => (c.Spec.EncryptionConfig, c.UnlockKeys[0].Subsystem) = (null, "other"));
        UnlockKey? Key() => ClusterLocking.UnlockKeyOf(_world.Store.Current.Cluster!);
        await RotateAsync(new KeyRotation { ManagerUnlockKey = true });
        Assert.Null(Key());
        Assert.Null(_world.Store.Current.Cluster!.DataKeys);
        await UpdateAsync(s => s.EncryptionConfig = new EncryptionConfig { AutoLockManagers = true });
        var first = Key();
        Assert.NotNull(first);
        Assert.True(_world.Store.Current.Cluster!.DataKeys.Rotate);
        await UpdateAsync(_ => { });
        Assert.Equal(first, Key());
        await RotateAsync(new KeyRotation { ManagerUnlockKey = true });
        Assert.NotEqual(first, Key());
        await UpdateAsync(s => s.EncryptionConfig = null);
        Assert.Null(Key());
    }

    [Fact]
    public async Task AddressSettingsThatAreNotGiven_ShowTheirMeaning()
    {
        var shown = await CreateAsync();
        Assert.Equal(("10.0.0.0/8", 24U, 4789U), (Assert.Single(shown.DefaultAddressPool), shown.SubnetSize, shown.VXLANUDPPort));
        Assert.Empty(_world.Store.Current.Cluster!.DefaultAddressPool);
    }

    [Fact]
    [Covers("AT-API-34", "TestExpireBlacklistedCerts")]
    public async Task ExpiredCertificatesOfRemovedNodes_AreForgotten()
    {
        await CreateAsync(c =>
        {
            c.BlacklistedCertificates["old"] = new BlacklistedCertificate { Expiry = Timestamp.FromDateTimeOffset(_world.Time.GetUtcNow() - TimeSpan.FromDays(1)) };
            c.BlacklistedCertificates["new"] = new BlacklistedCertificate { Expiry = Timestamp.FromDateTimeOffset(_world.Time.GetUtcNow() + TimeSpan.FromDays(1)) };
        });
        Assert.Equal("new", Assert.Single((await UpdateAsync(_ => { })).BlacklistedCertificates).Key);
    }

    private async Task<Cluster> CreateAsync(Action<Cluster>? change = null)
    {
        var hidden = ByteString.CopyFromUtf8("hidden");
        var cluster = new Cluster
        {
            Id = "c",
            Spec = new ClusterSpec
            {
                Annotations = new Annotations { Name = "default" },
                CaConfig = new CAConfig(),
                EncryptionConfig = new EncryptionConfig { AutoLockManagers = true },
            },
            RootCa = new RootCA
            {
                CaKey = hidden,
                CaCert = ByteString.CopyFromUtf8("certificate"),
                JoinTokens = new JoinTokens { Worker = "SWMTKN-1-x-y", Manager = "SWMTKN-1-x-z" },
                RootRotation = new RootRotation { CaKey = hidden },
            },
            UnlockKeys = { new EncryptionKey { Subsystem = "swarm-manager", Key = ByteString.CopyFromUtf8("hidden".PadRight(UnlockKey.Length)) } },
            NetworkBootstrapKeys = { new EncryptionKey { Key = hidden } },
        };
        change?.Invoke(cluster);
        await _world.CreateAsync(cluster);
        return await _world.Clusters.GetAsync("c", Stop);
    }

    private Task<Cluster> RotateAsync(KeyRotation rotation)
    {
        var cluster = _world.Store.Current.Cluster!;
        return _world.Clusters.UpdateAsync(cluster.Id, cluster.Meta.Version, cluster.Spec.Clone(), rotation, Stop);
    }

    private Task<Cluster> UpdateAsync(Action<ClusterSpec> change)
    {
        var cluster = _world.Store.Current.Cluster!;
        var spec = cluster.Spec.Clone();
        change(spec);
        return _world.Clusters.UpdateAsync(cluster.Id, cluster.Meta.Version, spec, null, Stop);
    }

    private static Duration Minutes(int minutes) => Duration.FromTimeSpan(TimeSpan.FromMinutes(minutes));
}
