using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Footprint;

/// <summary>One machine with a project: a site on port 80, and a service with a volume.</summary>
internal sealed class Shop(TestLab lab, Product product) : IAsyncDisposable
{
    private const int LayerBytes = 8 << 20;
    private const string Deploy =
        """{labels: {swarmorleans.route: "shop.test:80,plain-http"}, update_config: {monitor: 1s}}""";

    private readonly Random _random = new(1);
    private int _version;

    public Host Host => lab.Hosts[0];

    public Product Product => product;

    /// <param name="product">What runs the project.</param>
    /// <param name="isSwarmMode">Whether Docker runs it as a stack, and not with Compose.</param>
    public static async Task<Shop> StartAsync(Product product, bool isSwarmMode)
    {
        var options = new LabOptions
        {
            Hosts = 1,
            Managers = product.Swarmd is null ? 0 : 1,
            Cores = Environment.ProcessorCount,
            Swarmd = product.Swarmd ?? BuiltPrograms.Swarmd,
        };
        var shop = new Shop(await TestLab.StartAsync(options), product) { IsSwarmMode = isSwarmMode };
        await shop.SetUpAsync();
        await shop.ReleaseAsync();
        return shop;
    }

    private bool IsSwarmMode { get; init; }

    private string Swarmctl => BuiltPrograms.SwarmctlOf(product.Swarmd!);

    /// <summary>Builds and deploys an image with a new layer, and waits until it is served.</summary>
    public async Task ReleaseAsync()
    {
        var layer = new byte[LayerBytes];
        _random.NextBytes(layer);
        _version++;
        await Host.WriteAsync("shop/app/version", $"{_version}");
        await File.WriteAllBytesAsync(Host.PathOf("shop/app/content"), layer);
        if (product.Swarmd is not null)
        {
            await ShellAsync($"{Swarmctl} compose -f shop/compose.yaml up --build --detach --wait");
        }
        else if (IsSwarmMode)
        {
            await ShellAsync($"""
                docker build -q -t shop:{_version} shop
                TAG={_version} docker stack deploy --resolve-image never -c shop/compose.yaml shop
                """);
        }
        else
        {
            await ShellAsync("docker build -q -t shop:1 shop; TAG=1 docker-compose -f shop/compose.yaml up -d");
        }

        await UntilServesAsync();
    }

    /// <summary>Docker has no backups.</summary>
    public Task BackUpAsync() => product.Swarmd is null ? Task.CompletedTask : ShellAsync($"{Swarmctl} backup run");

    /// <summary>Asks from the client every 50 ms, until the newest version answers.</summary>
    public async Task UntilServesAsync()
    {
        using var client = new HttpClient(lab.Client.CreateHttpHandler()) { Timeout = TimeSpan.FromMilliseconds(500) };
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        client.DefaultRequestHeaders.Host = "shop.test";
        while (!await IsServedAsync(client))
        {
            await Task.Delay(50, limit.Token);
        }
    }

    public Task<string> ShellAsync(string script) => Host.RunAsync("bash", "-ec", script);

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    private async Task<bool> IsServedAsync(HttpClient client)
    {
        try
        {
            return await client.GetStringAsync(new Uri($"http://{Host.Address}/app/version")) == $"{_version}";
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private async Task SetUpAsync()
    {
        var site = product.Swarmd is null
            ? """image: "shop:${TAG}", ports: [{target: 80, published: 80, mode: host}]"""
            : $"build: ., deploy: {Deploy}";
        await Host.WriteAsync("shop/Dockerfile", "FROM tiny\nCOPY app /www/app\n");
        await Host.WriteAsync("shop/compose.yaml", $$"""
            version: "3.8"
            services:
              web: { {{site}}, restart: always }
              data: {image: tiny, volumes: ["data:/data"], restart: always}
            volumes:
              data:
            """);
        if (product.Swarmd is not null)
        {
            await ShellAsync($"""
                {Swarmctl} ingress enable --acme-directory none
                echo a-long-test-password > password
                mkdir {lab.Directory}/target
                {Swarmctl} backup enable {lab.Directory}/target --password-file password --schedule @yearly
                """);
        }
        else if (IsSwarmMode)
        {
            await ShellAsync($"docker swarm init --advertise-addr {Host.Address} --default-addr-pool 10.201.0.0/16");
        }
    }
}
