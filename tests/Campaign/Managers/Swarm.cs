using System.Globalization;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Campaign.Managers;

/// <summary>A cluster of managers, each on a machine of its own.</summary>
internal sealed class Swarm : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly List<SmallDisk> _disks = [];
    private readonly List<Machine> _machines = [];
    private readonly List<ManagerClient> _clients = [];

    private readonly int? _electionTimeoutMs;

    private Swarm(string directory, VirtualNetwork network, int? electionTimeoutMs) => (Directory, Network, _electionTimeoutMs) = (directory, network, electionTimeoutMs);

    /// <summary>Where its disks, sockets and logs are.</summary>
    public string Directory { get; }

    public VirtualNetwork Network { get; }

    public IReadOnlyList<Machine> Machines => _machines;

    /// <summary>A client at each manager's control socket.</summary>
    public IReadOnlyList<ManagerClient> Clients => _clients;

    /// <summary>Starts <paramref name="count"/> managers and waits until all are reachable.</summary>
    /// <param name="count">How many.</param>
    /// <param name="electionTimeoutMs">After how many milliseconds without a leader they elect another; null for the default.</param>
    /// <param name="directory">Where their disks, sockets and logs are.</param>
    /// <exception cref="NotPossibleHereException">No machines can be made on this one.</exception>
    /// <exception cref="CampaignException">The managers did not come up.</exception>
    public static async Task<Swarm> StartAsync(int count, int? electionTimeoutMs, string directory)
    {
        if (Environment.UserName != "root")
        {
            throw new NotPossibleHereException("only root may make network namespaces and mount file systems");
        }

        var swarm = new Swarm(directory, await PossiblyAsync(() => VirtualNetwork.CreateAsync(count)), electionTimeoutMs);
        try
        {
            await swarm.StartAllAsync(count);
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

    /// <summary>Copies the managers' state to the directory: their disks go when this is disposed.</summary>
    public Task KeepAsync() => Task.WhenAll(_machines.Select(m => Tool.RunAsync("cp", "-a", Path.Combine(m.Disk.Path, "state"), Path.Combine(Directory, $"{m.Name}.state"))));

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients)
        {
            client.Dispose();
        }

        await Task.WhenAll(_machines.Select(m => m.DisposeAsync().AsTask()));
        foreach (var disk in _disks)
        {
            await disk.DisposeAsync();
        }

        await Network.DisposeAsync();
    }

    private async Task StartAllAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            var name = $"disk{i + 1}";
            _disks.Add(await PossiblyAsync(() => SmallDisk.CreateAsync(Directory, name)));
        }

        Add(0);
        var token = await TokenAsync(_clients[0]);
        for (var i = 1; i < count; i++)
        {
            Add(i, "--join-addr", _machines[0].Address, "--join-token", token);
        }

        await ReadyAsync(WaitTimeout);
    }

    private void Add(int number, params IEnumerable<string> join)
    {
        var machine = new Machine(number, Network.PathOf(number), _disks[number], Directory, _electionTimeoutMs is { } ms ? ["--election-timeout", ms.ToString(CultureInfo.InvariantCulture), .. join] : [.. join]);
        _machines.Add(machine);
        _clients.Add(new ManagerClient(machine));
        machine.Start();
    }

    private static async Task<T> PossiblyAsync<T>(Func<Task<T>> make)
    {
        try
        {
            return await make();
        }
        catch (CampaignException e)
        {
            throw new NotPossibleHereException(e.Message, e);
        }
    }

    private static async Task<string> TokenAsync(ManagerClient client)
    {
        var begin = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                var clusters = await client.Control.ListClustersAsync(new ListClustersRequest(), deadline: ManagerClient.Deadline);
                if (clusters.Clusters.Count == 1)
                {
                    return clusters.Clusters[0].RootCa.JoinTokens.Manager;
                }
            }
            catch (RpcException) when (TimeProvider.System.GetElapsedTime(begin) < WaitTimeout)
            {
                // Not yet.
            }

            await Task.Delay(Pause);
        }
    }
}
