using System.Collections.Concurrent;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>The hosts' DNS server, on the client. It knows the hosts by name, and denies unknown names.</summary>
public sealed class DnsServer
{
    private readonly TestLab _lab;
    private readonly ConcurrentDictionary<string, string> _addresses = [];
    private HostProcess? _process;

    internal DnsServer(TestLab lab) => _lab = lab;

    private string HostsFile => Path.Combine(_lab.Directory, "dns-hosts");

    /// <summary>Points a name at a host.</summary>
    public async Task AddAsync(string name, Host host)
    {
        _addresses[name] = host.Address;
        await WriteAsync();
        await _process!.SignalAsync("HUP");
        await UntilResolvedAsync(name, host);
    }

    internal string Resolve(string nameOrAddress) => _addresses.GetValueOrDefault(nameOrAddress, nameOrAddress);

    internal async Task StartAsync()
    {
        foreach (var host in _lab.Hosts.Append(_lab.Client))
        {
            _addresses[host.Name] = host.Address;
        }

        await WriteAsync();
        var listen = _lab.Network.HasIPv6 ? $"{_lab.Client.Address},{HostAddresses.IPv6Gateway}" : _lab.Client.Address;
        _process = await _lab.Client.StartAsync(
            "dnsmasq",
            "dnsmasq",
            "--keep-in-foreground", "--conf-file=/dev/null", "--user=root", "--pid-file=", "--log-facility=-",
            "--no-resolv", "--no-hosts", $"--addn-hosts={HostsFile}", "--address=/#/",
            "--bind-interfaces", $"--listen-address={listen}");
        await UntilResolvedAsync(_lab.Client.Name, _lab.Client);
    }

    private Task WriteAsync() =>
        File.WriteAllLinesAsync(HostsFile, _addresses.Select(record => $"{record.Value} {record.Key}"));

    private Task UntilResolvedAsync(string name, Host host) => Wait.UntilAsync(
        $"{name} resolves",
        async () => (await _lab.Client.RunAsync("getent", "hosts", name)).Split(' ')[0] == host.Address);
}
