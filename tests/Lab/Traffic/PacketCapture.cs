using System.Text;
using CliWrap;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Traffic;

/// <summary>
/// Records packets with tcpdump on the switch, so it lasts through the hosts' reboots. It does not see what two
/// hosts behind one router send to each other.
/// </summary>
public sealed class PacketCapture
{
    // The capture ends when the file $1.stop appears, or with the lab. The kernel hands packets over after up to two
    // seconds; with --immediate-mode, its buffer holds too few of them for a download.
    private const string Script = """
        nice -n -10 tcpdump -Z root -U -B 65536 -ni "$2" -w "$1" "$3" 2> "$1.log" &
        while [ ! -e "$1.stop" ] && kill -0 $!; do sleep 0.1; done
        sleep 2.5
        kill $!
        wait $!
        """;

    private readonly Task _tcpdump;

    private PacketCapture(string path, Task tcpdump)
    {
        Path = path;
        _tcpdump = tcpdump;
    }

    /// <summary>The pcap file. It is removed with the lab.</summary>
    public string Path { get; }

    private string Log => File.ReadAllText($"{Path}.log");

    /// <summary>Starts to record all IP packets but those from and to the client.</summary>
    /// <param name="lab">The lab.</param>
    /// <param name="secondNetwork">Records the network of eth1 in place of that of eth0.</param>
    public static async Task<PacketCapture> StartAsync(TestLab lab, bool secondNetwork = false)
    {
        var path = System.IO.Path.Combine(lab.Directory, $"{Guid.NewGuid():N}.pcap");
        var client = $"{lab.Client.Address} or {HostAddresses.PublicGateway} or {HostAddresses.IPv6Gateway}";
        string[] arguments =
        [
            $"--target={lab.Network.Namespaces.InitId}", "--net", "--pid", "bash", "-c", Script, "bash",
            path, secondNetwork ? "second" : "switch", $"(ip or ip6) and not host ({client})",
        ];
        var command = Cli.Wrap("nsenter").WithArguments(arguments).WithValidation(CommandResultValidation.None);
        var capture = new PacketCapture(path, command.ExecuteAsync().Task);
        await Wait.UntilAsync("tcpdump listens", () => capture.Log.Contains("listening on"), seconds: 30);
        return capture;
    }

    /// <summary>Ends the capture. It fails if packets were missed, since a search would then prove nothing.</summary>
    public async Task StopAsync()
    {
        await File.WriteAllTextAsync($"{Path}.stop", "");
        await _tcpdump;
        if (!Log.Lines().Contains("0 packets dropped by kernel"))
        {
            throw new LabException($"the capture is incomplete:\n{Log}");
        }
    }

    /// <summary>Whether the text is readable in a packet.</summary>
    public bool Contains(string text) => File.ReadAllBytes(Path).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0;

    /// <summary>A line for each packet that matches a filter of tcpdump, such as <c>udp port 4789</c>.</summary>
    public async Task<string[]> PacketsAsync(string filter) =>
        (await Tools.RunAsync("tcpdump", "-Z", "root", "-qnr", Path, filter)).Lines();
}
