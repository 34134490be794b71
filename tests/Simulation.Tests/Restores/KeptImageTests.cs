using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>Deployments after the tag of a running database has moved to another C library (BAK-111).</summary>
public sealed class KeptImageTests
{
    internal const string MovedImage = $"{Behaviour.Good}:moved";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Release_KeepsTheServersImage_AndDeploysTheRest(bool changesDatabase)
    {
        var scheduler = new SimScheduler(1);
        var shop = new Shop(new SimWorld(scheduler, 1, managers: 1, agents: 3));
        scheduler.Run(RunAsync, TimeSpan.FromHours(1));

        async Task RunAsync()
        {
            await shop.StartAsync();
            await shop.DeployAsync(version: 1);
            var image = ImageOf("db");
            var servers = shop.World.Agents["w01"].Machine.UsersOf("db");
            shop.EditDatabase = spec =>
            {
                spec.Task.Container.Image = MovedImage;
                spec.Task.Container.Env.AddRange(changesDatabase ? ["CHANGED=yes"] : []);
            };

            foreach (var version in (int[])[2, 3])
            {
                await shop.DeployAsync(version);

                var release = shop.View.ReleasesOf(Shop.Name)[^1];
                Assert.Equal(Release.Types.Outcome.Succeeded, release.Outcome);
                Assert.Equal("another library", release.Services.Single(entry => entry.Name == "db").Warning);
                Assert.Equal($"{Behaviour.Good}:{version}", ImageOf("app"));
                Assert.Equal(image, ImageOf("db"));
                var recorded = shop.View.Find<ReleaseSpecs>(release.Id)!.Services;
                Assert.DoesNotContain(recorded, released => released.Spec.Task.Container.Image == MovedImage);
            }

            var present = shop.World.Agents["w01"].Machine.UsersOf("db");
            Assert.Equal(changesDatabase, !present.SequenceEqual(servers));
            Assert.Equal(changesDatabase, Assert.Single(present).Task.Spec.Container.Env.Contains("CHANGED=yes"));
        }

        string ImageOf(string service) => shop.View.FindByName<Service>(service)!.Spec.Task.Container.Image;
    }
}
