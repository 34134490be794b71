using System.Globalization;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>Network namespaces that reach each other, as machines on one switch, and nothing else.</summary>
internal sealed class NetworkSwitch : IAsyncDisposable
{
    private static int _count;

    private readonly string _name = string.Create(CultureInfo.InvariantCulture, $"swarmswitch{Environment.ProcessId}x{Interlocked.Increment(ref _count)}");
    private readonly List<string> _hosts = [];

    /// <param name="hosts">How many machines are on it.</param>
    public static async Task<NetworkSwitch> CreateAsync(int hosts)
    {
        var created = new NetworkSwitch();
        await NetworkNamespace.IpAsync($"netns add {created._name}");
        await NetworkNamespace.IpAsync($"-n {created._name} link add bridge type bridge");
        await NetworkNamespace.IpAsync($"-n {created._name} link set bridge up");
        for (var i = 0; i < hosts; i++)
        {
            await created.AddAsync($"{created._name}-{i}", i);
        }

        return created;
    }

    /// <summary>The namespace of a machine.</summary>
    public string NameOf(int host) => _hosts[host];

    public static string AddressOf(int host) => string.Create(CultureInfo.InvariantCulture, $"10.232.0.{host + 1}");

    public async ValueTask DisposeAsync()
    {
        foreach (var name in _hosts.Append(_name))
        {
            await NetworkNamespace.IpAsync($"netns del {name}");
        }
    }

    private async Task AddAsync(string name, int host)
    {
        await NetworkNamespace.IpAsync($"netns add {name}");
        _hosts.Add(name);
        await NetworkNamespace.IpAsync($"-n {_name} link add port{host} type veth peer name eth0 netns {name}");
        await NetworkNamespace.IpAsync($"-n {_name} link set port{host} master bridge up");
        await NetworkNamespace.IpAsync($"-n {name} addr add {AddressOf(host)}/24 dev eth0");
        await NetworkNamespace.IpAsync($"-n {name} link set eth0 up");
        await NetworkNamespace.IpAsync($"-n {name} link set lo up");
    }
}
