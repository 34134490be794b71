using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class EncryptedNetworkTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Traffic_OfAnEncryptedNetwork_IsNotReadableOnTheLink()
    {
        await StartAsync("tcpdump", "wg", "wireguard-go");
        var capture = await Hosts[2].StartAsync(
            "capture", "tcpdump", "-Z", "root", "--immediate-mode", "-lnA", "-i", "eth0", "udp");
        await Wait.UntilAsync("tcpdump listens", () => capture.Log.Contains("listening on"));

        await SendAsync("sealed", "--opt encrypted", "tell-nobody");
        await SendAsync("plain", "", "tell-everybody");

        await Wait.UntilAsync("the plain network's request is captured", () => capture.Log.Contains("tell-everybody"));
        await capture.StopAsync();
        Assert.Contains($"{Hosts[2].Address}.4790", capture.Log);
        Assert.DoesNotContain("tell-nobody", capture.Log);
    }

    /// <summary>Creates a network, and sends a word over it from h0 to h2.</summary>
    private async Task SendAsync(string network, string flags, string word)
    {
        await CtlAsync($"network create --name {network} {flags}");
        await Task.WhenAll(
            RunOnAsync(Hosts[2], $"{network}-server", $"--network {network} tiny"),
            RunOnAsync(Hosts[0], $"{network}-client", $"--network {network} tiny"));
        await Hosts[0].UntilTaskReachesAsync($"{network}-client", $"{network}-server");
        await Hosts[0].InsideAsync($"{network}-client", $"timeout 10 wget -qO- {network}-server/cgi-bin/who?{word}");
    }
}
