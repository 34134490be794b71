using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.Ageing;

/// <summary>The sources of a shop and of its previews. Each version has another image and other files.</summary>
internal static class Projects
{
    private const string Shop = """
        services:
          web:
            build: .
            restart: unless-stopped
            volumes: ["./public:/www/public:ro"]
            deploy:
              replicas: 3
              update_config: {parallelism: 3, monitor: 1s, order: start-first}
              labels: {swarmorleans.route: "shop.test:80,plain-http"}
          db:
            image: postgres
            pull_policy: never
            restart: unless-stopped
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 10s, start_period: 5m}
          dump:
            image: postgres
            pull_policy: never
            volumes: [/scratch]
            command: [sh, -c, "until pg_dump -h db > /tmp/dump; do sleep 2; done"]
            deploy:
              mode: replicated-job
              labels: {swarmorleans.schedule: "* * * * *", swarmorleans.schedule-history: "100"}
        volumes:
          data:
        """;

    private const string Preview = """
        services:
          web:
            build: .
            restart: unless-stopped
            ports: ["80"]
            volumes: ["./public:/www/public:ro", "cache:/cache"]
            deploy:
              labels: {swarmorleans.route: "${COMPOSE_PROJECT_NAME}.test:80,plain-http"}
        volumes:
          cache:
        """;

    public static Task WriteShopAsync(Host host, int version, Random random) =>
        WriteAsync(host, "shop", Shop, version, random);

    public static Task WritePreviewAsync(Host host, int version, Random random) =>
        WriteAsync(host, "preview", Preview, version, random);

    private static async Task WriteAsync(Host host, string directory, string compose, int version, Random random)
    {
        await host.WriteAsync($"{directory}/compose.yaml", compose);
        await host.WriteAsync($"{directory}/Dockerfile", "FROM tiny\nCOPY app /www/app\n");
        foreach (var (folder, size) in ((string, int)[])[("app", 8 << 20), ("public", 1 << 20)])
        {
            var content = new byte[size];
            random.NextBytes(content);
            await host.WriteAsync($"{directory}/{folder}/version", $"{version}");
            await File.WriteAllBytesAsync(host.PathOf($"{directory}/{folder}/content"), content);
        }
    }
}
