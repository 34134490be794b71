using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>Deployments that would give a running database another C library (BAK-111).</summary>
public sealed class LibraryChangeTests
{
    internal const string MovedImage = $"{Behaviour.Good}:moved";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Release_Fails_AndLeavesTheServerRunning(bool changesDatabase)
    {
        var scheduler = new SimScheduler(1);
        var shop = new Shop(new SimWorld(scheduler, 1, managers: 1, agents: 3));
        scheduler.Run(RunAsync, TimeSpan.FromHours(1));

        async Task RunAsync()
        {
            await shop.StartAsync();
            await shop.DeployAsync(version: 1);
            var server = Assert.Single(Servers());
            shop.EditDatabase = spec =>
            {
                spec.Task.Container.Image = MovedImage;
                spec.Task.Container.Env.AddRange(changesDatabase ? ["CHANGED=yes"] : []);
            };

            foreach (var version in (int[])[2, 3])
            {
                await shop.BeginDeploymentAsync(version);
                await shop.World.PauseAsync(120);

                var release = shop.View.ReleasesOf(Shop.Name)[^1];
                Assert.Equal(Release.Types.Outcome.RolledBack, release.Outcome);
                Assert.Contains("another library", release.Reason, StringComparison.Ordinal);
                Assert.Same(server, Assert.Single(Servers()));
                Assert.Equal(1, server.Starts);
            }

            shop.EditDatabase = null;
            await shop.DeployAsync(version: 4);

            Assert.Same(server, Assert.Single(Servers()));
            Assert.Equal($"{Behaviour.Good}:4", shop.View.FindByName<Service>("app")!.Spec.Task.Container.Image);
        }

        List<SimContainer> Servers() => shop.World.Agents["w01"].Machine.UsersOf("db");
    }
}
