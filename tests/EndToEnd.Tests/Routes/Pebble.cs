using System.Text.Json;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Let's Encrypt's test CA, on the client. It validates orders through the lab's DNS and network.</summary>
internal sealed class Pebble(Host host, HostProcess process, string directory)
{
    public const string KeyId = "customer-1";

    public const string HmacKey = "----____MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY";

    /// <summary>The flags of <c>ingress enable</c> that select this CA.</summary>
    public string Flags => $"--acme-directory https://{host.Address}:14000/dir --acme-ca {directory}/api.pem";

    /// <summary>The file with the root of the certificates that it issues.</summary>
    public string Root => $"{directory}/root.pem";

    public int Orders => process.Log.Lines().Count(line => line.Contains("Added order", StringComparison.Ordinal));

    /// <param name="lab">Its client runs the CA.</param>
    /// <param name="validity">Of the certificates that it issues.</param>
    /// <param name="requiresBinding">Accounts need <see cref="KeyId"/> and <see cref="HmacKey"/>.</param>
    public static async Task<Pebble> StartAsync(TestLab lab, TimeSpan validity, bool requiresBinding = false)
    {
        var host = lab.Client;
        var directory = Directory.CreateDirectory(Path.Combine(lab.Directory, "pebble")).FullName;
        await host.ShellAsync(
            $"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pebble -addext subjectAltName=IP:{host.Address} " +
            $"-keyout {directory}/api.key -out {directory}/api.pem");
        var settings = new
        {
            listenAddress = $"{host.Address}:14000",
            managementListenAddress = $"{host.Address}:15000",
            certificate = $"{directory}/api.pem",
            privateKey = $"{directory}/api.key",
            httpPort = 80,
            tlsPort = 443,
            certificateValidityPeriod = (int)validity.TotalSeconds,
            externalAccountBindingRequired = requiresBinding,
            externalAccountMACKeys = new Dictionary<string, string> { [KeyId] = HmacKey },
        };
        await host.WriteAsync($"{directory}/config.json", JsonSerializer.Serialize(new { pebble = settings }));
        var process = await host.StartAsync(
            "pebble",
            "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_WFE_NONCEREJECT=0",
            "pebble", "-config", $"{directory}/config.json", "-strict", "-dnsserver", $"{host.Address}:53");

        var pebble = new Pebble(host, process, directory);
        await host.UntilPrintsAsync(
            $"curl -fsS --cacert {directory}/api.pem https://{host.Address}:15000/roots/0 | tee {pebble.Root}",
            "END CERTIFICATE");
        return pebble;
    }
}
