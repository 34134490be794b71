using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>
/// One lab for the tests of <see cref="SharedLabTest"/>, which run one at a time. h0 and h1 are managers, and h2 is a
/// worker. The client has an engine, and a context that reaches h1 over mTLS.
/// </summary>
public sealed class SharedLab : IAsyncDisposable
{
    private TestLab? _lab;

    internal static LabOptions Options { get; } = new()
    {
        Managers = 2,
        ClientEngine = true,
        Images = [LabImage.Tiny, LabImage.Postgres],

        // A busy test machine must not cause elections.
        SwarmdFlags = ["--election-timeout", "5000", "--allow-device", "/dev/zero"],
    };

    public async ValueTask DisposeAsync()
    {
        if (_lab is { } lab)
        {
            _lab = null;
            await lab.DisposeAsync();
        }
    }

    /// <summary>Returns the lab, without services. The first use, and the first after a failure, starts it.</summary>
    internal async Task<TestLab> GetAsync()
    {
        try
        {
            if (_lab is null)
            {
                _lab = await TestLab.StartAsync(Options);
                await LogInAsync(_lab);
            }
            else
            {
                await RemoveServicesAsync(_lab);
            }

            return _lab;
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private static async Task LogInAsync(TestLab lab)
    {
        var login = Path.Combine(lab.Directory, "login");
        await lab.Swarm.CtlAsync("login", "create", "team", "--directory", login);
        await lab.Client.ShellAsync($"swarmctl context create team --use --login {login} {lab.Hosts[1].Address}");
        await lab.Client.UntilPrintsAsync("swarmctl node ls", " h2 ");
    }

    private static async Task RemoveServicesAsync(TestLab lab)
    {
        foreach (var service in await lab.Swarm.ServicesAsync())
        {
            var request = new RemoveServiceRequest { ServiceId = service.Id };
            await lab.Swarm.Control.RemoveServiceAsync(request, Swarm.Deadline);
        }

        foreach (var host in lab.Hosts)
        {
            await Wait.UntilAsync($"{host} is idle", async () => await host.Engine.DockerAsync("ps", "-aq") == "");
        }
    }
}

[CollectionDefinition]
public sealed class SharedLabUsers : ICollectionFixture<SharedLab>;
