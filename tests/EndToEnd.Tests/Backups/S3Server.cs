using System.Globalization;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>SeaweedFS on the lab's client. It requires credentials.</summary>
internal sealed class S3Server(TestLab lab)
{
    public const string SecretKey = "storage-secret-52c8e0";

    private const string Identities = $$"""
        {"identities": [{
          "name": "backups",
          "credentials": [{"accessKey": "backups", "secretKey": "{{SecretKey}}"}],
          "actions": ["Admin", "Read", "Write", "List"]
        }]}
        """;

    private HostProcess? _process;

    public string Url => $"s3:http://{lab.Client.Address}:8333/bucket";

    public string Credentials => $"--env-file {EnvironmentFile}";

    /// <summary>All that was ever uploaded: the server only appends to these files.</summary>
    public long ReceivedBytes => new DirectoryInfo(DataDirectory).GetFiles("bucket_*.dat").Sum(file => file.Length);

    private string EnvironmentFile => Path.Combine(lab.Directory, "backup.env");

    private string DataDirectory => Path.Combine(lab.Directory, "s3");

    /// <summary>Starts the server with the data that it had, and waits until it stores and returns a file.</summary>
    public async Task StartAsync()
    {
        var client = lab.Client;
        Directory.CreateDirectory(DataDirectory);
        await client.WriteAsync(EnvironmentFile, $"AWS_ACCESS_KEY_ID=backups\nAWS_SECRET_ACCESS_KEY={SecretKey}\n");
        await client.WriteAsync(Path.Combine(DataDirectory, "s3.json"), Identities);
        await client.WriteAsync("probe", "stored");
        var server = Path.Combine(RepositoryRoot.Path, "tests", "seaweedfs.sh");
        _process = await client.StartAsync("weed", server, DataDirectory, $"{client.Address}", "-metricsPort=9327");
        var probe = $"http://{client.Address}:8888/probe";
        await client.UntilPrintsAsync(
            $"curl -sS http://{client.Address}:8333/status; curl -fsS -F file=@probe {probe}; curl -fsS {probe}",
            "stored");
    }

    /// <summary>The number of S3 requests so far.</summary>
    public async Task<long> CountRequestsAsync()
    {
        var metrics = await lab.Client.GetAsync($"http://{lab.Client.Address}:9327/metrics");
        return metrics.Lines()
            .Where(line => line.StartsWith("SeaweedFS_s3_request_total{", StringComparison.Ordinal))
            .Sum(line => long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }

    /// <summary>It still accepts connections, and answers nothing.</summary>
    public Task FreezeAsync() => _process!.FreezeAsync();

    public Task ThawAsync() => _process!.ThawAsync();

    public Task KillAsync() => _process!.KillAsync();
}
