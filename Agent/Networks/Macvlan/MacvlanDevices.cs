using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The parent devices of the macvlan networks that earlier releases created. The file that lists them marks a node as unconverted, and lets its standalone
/// containers restart after a reboot.
/// </summary>
/// <param name="file">The list: <c>ip -batch</c> lines after a comment with the letter.</param>
/// <param name="letter">The letter in this host's device names.</param>
internal sealed class MacvlanDevices(string file, char letter)
{
    private const string Add = "link add ";

    private volatile bool _isDeleted;
    private string? _saved;

    /// <summary>Null on a converted or new node.</summary>
    public static MacvlanDevices? Load(string file) =>
        File.Exists(file) ? new MacvlanDevices(file, File.ReadAllText(file) is ['#', ' ', >= 'a' and <= 'z' and var known, ..] ? known : 'n') : null;

    public static bool AreListedIn(string file) => File.Exists(file) && File.ReadAllText(file).Contains(Add, StringComparison.Ordinal);

    /// <summary>Creates the listed devices that are missing.</summary>
    public static Task RestoreAsync(string file, IShell shell) => AreListedIn(file) ? CreateAsync(File.ReadAllLines(file), shell) : Task.CompletedTask;

    /// <summary>The parent of the engine's network.</summary>
    public string ParentOf(LocalNetwork network) => $"so-{letter}{network.Number}";

    /// <summary>The script that creates a parent and its peer in the router, unless they exist.</summary>
    public string Ensure(LocalNetwork network, string peer, int mtu) => Ensure($"{Add}{ParentOf(network)} mtu {mtu} type veth peer name {peer} mtu {mtu} netns $so");

    /// <summary>The <c>link add</c> lines of a router's devices.</summary>
    public static IEnumerable<string> AddedBy(RouterConfig? router) => (router?.MacvlanScripts ?? [])
        .Select(script => script[script.IndexOf(Add, StringComparison.Ordinal)..].Split('\n')[0]);

    public void Save(RouterConfig? router)
    {
        var lines = string.Join('\n', AddedBy(router).Prepend($"# {letter}"));
        if (lines != _saved)
        {
            DurableFile.Replace(file, Encoding.UTF8.GetBytes(lines), NetworkFiles.Private);
            _saved = lines;
        }

        // The conversion may have run meanwhile.
        if (_isDeleted)
        {
            Delete();
        }
    }

    public void Delete()
    {
        _isDeleted = true;
        File.Delete(file);
    }

    private static Task<string> CreateAsync(string[] lines, IShell shell) => shell.RunAsync(
        EndpointScripts.EnsureRouter + string.Concat(lines.Where(l => l.StartsWith(Add, StringComparison.Ordinal)).Select(Ensure)), CancellationToken.None);

    private static string Ensure(string add) => add.Split(' ') is [_, _, var name, "mtu", var mtu, ..]
        ? $"ip link show {name} >/dev/null 2>&1 || ip {add}\nip link set {name} mtu {mtu} $([ ! -e /proc/sys/net/ipv6/conf/{name} ] || [ {mtu} -lt 1280 ] || echo addrgenmode none) up\n"
        : throw new NetworkException($"the list of macvlan devices has an invalid line: {add}");
}
