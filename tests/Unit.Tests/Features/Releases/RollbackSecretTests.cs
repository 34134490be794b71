using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Secrets;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class RollbackSecretTests
{
    private readonly ReleaseWorld _world = new();

    [Fact]
    public async Task SecretOfThePreviousVersion_CannotBeRemoved_WhileTheReleaseRuns()
    {
        var secrets = new Secrets(_world.Store, new RandomIdSource(new Random(2)));
        var spec = new SecretSpec { Annotations = new() { Name = "key" }, Data = ByteString.CopyFromUtf8("1") };
        var secret = await secrets.CreateAsync(spec, Stop);
        var first = Routed("good:1");
        var file = new FileTarget { Name = "key", Uid = "0", Gid = "0" };
        first.Task.Container.Secrets.Add(new SecretReference { SecretId = secret.Id, SecretName = "key", File = file });
        await _world.DeployAsync(first);
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.PassAsync(5);

        var error = await Assert.ThrowsAsync<UseCaseException>(() => secrets.RemoveAsync(secret.Id, Stop));
        await _world.EndAsync(started);
        await secrets.RemoveAsync(secret.Id, Stop);

        Assert.Contains("is needed for a rollback of shop_web; remove it when release 2", error.Message);
        Assert.Null(_world.View.Find<Secret>(secret.Id));
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;
}
