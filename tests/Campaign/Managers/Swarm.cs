using System.Globalization;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>A cluster of managers, each on a host of its own.</summary>
internal sealed class Swarm : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly TestLab _lab;
    private readonly List<Machine> _machines;
    private readonly List<ManagerClient> _clients;

    private Swarm(TestLab lab, string directory)
    {
        _lab = lab;
        _machines = [.. lab.Hosts.Select(host => new Machine(host))];
        _clients = _machines.ConvertAll(machine => new ManagerClient(machine));
        Directory = directory;
    }

    /// <summary>Where the evidence of a failure is kept.</summary>
    public string Directory { get; }

    public Switch Network => _lab.Network;

    public IReadOnlyList<Machine> Machines => _machines;

    /// <summary>A client at each manager's control socket.</summary>
    public IReadOnlyList<ManagerClient> Clients => _clients;

    /// <summary>Starts <paramref name="count"/> managers and waits until all are reachable.</summary>
    /// <param name="count">How many.</param>
    /// <param name="electionTimeoutMs">A fixed election timeout; null for the default.</param>
    /// <param name="directory">Where the evidence of a failure is kept.</param>
    /// <exception cref="NotPossibleHereException">No hosts can be made on this machine.</exception>
    public static async Task<Swarm> StartAsync(int count, int? electionTimeoutMs, string directory)
    {
        var timeout = electionTimeoutMs?.ToString(CultureInfo.InvariantCulture);
        var options = new LabOptions
        {
            Hosts = count,
            Managers = count,
            HostName = number => $"m{number + 1}",
            Engines = false,
            DiskMegabytes = 1024,
            SwarmdFlags = timeout is null ? [] : ["--election-timeout", timeout],
        };
        if (options.FindMissing() is { } missing)
        {
            throw new NotPossibleHereException(missing);
        }

        var swarm = new Swarm(await TestLab.StartAsync(options), directory);
        try
        {
            await swarm.ReadyAsync(WaitTimeout);
            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }

    /// <summary>The machine that leads, as far as anybody says; null when nobody does.</summary>
    public async Task<Machine?> LeaderAsync()
    {
        foreach (var client in _clients)
        {
            if (await client.LeaderAsync() is { } address && _machines.Find(m => m.Address == address) is { } leader)
            {
                return leader;
            }
        }

        return null;
    }

    /// <summary>Waits until every manager finds all the others.</summary>
    public async Task ReadyAsync(TimeSpan timeout)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var seen = await Task.WhenAll(_clients.Select(c => c.ReachableAsync()));
            if (Array.TrueForAll(seen, s => s == _machines.Count))
            {
                return;
            }

            if (TimeProvider.System.GetElapsedTime(begin) > timeout)
            {
                throw new CampaignException($"after {timeout} without a fault the managers find {string.Join(", ", seen)} of {_machines.Count}");
            }

            await Task.Delay(Pause);
        }
    }

    /// <summary>Copies the managers' logs and state to the directory: their disks go when this is disposed.</summary>
    public async Task KeepAsync()
    {
        await Tools.RunAsync("cp", "-a", $"{_lab.LogDirectory}/.", Directory);
        foreach (var host in _lab.Hosts.Where(host => host.IsOn))
        {
            await Tools.RunAsync("cp", "-a", host.PathOf(Swarmd.StateDirectory), $"{Directory}/{host}.state");
        }
    }

    public async ValueTask DisposeAsync()
    {
        await using (_lab)
        {
            await Task.WhenAll(_machines.Select(machine => machine.DisposeAsync().AsTask()));
        }
    }
}
