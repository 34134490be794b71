using SwarmOrleans.Lab.Engines;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Stand-ins for the images of examples/visits, made from this machine's programs.</summary>
internal static class VisitsImages
{
    private const string StartPostgres = "/bin/start-postgres";

    // Debian's Node loads some built-in modules from files.
    private static readonly string[] NodeModules = ["acorn", "acorn-walk", "cjs-module-lexer", "undici"];

    public static IReadOnlyList<LabImage> All { get; } =
    [
        new("nginx:1.27-alpine")
        {
            Programs = ["busybox", "nginx"],
            Instructions = ["""CMD ["/bin/start-nginx"]"""],
            Scripts = new Dictionary<string, string>
            {
                ["/bin/start-nginx"] = "mkdir -p /var/lib/nginx /var/log/nginx; exec nginx -g 'daemon off;'",
            },
        },
        new("node:26-alpine")
        {
            Programs = ["busybox", "node"],
            Files = [.. NodeModules.Select(name => $"/usr/share/nodejs/{name}").Where(Directory.Exists)],
        },
        new("redis:7-alpine")
        {
            Programs = ["busybox", "redis-server"],
            Instructions = ["""CMD ["redis-server", "--protected-mode", "no"]"""],
        },
        LabImage.Postgres with
        {
            Name = "postgres:15-alpine",
            Scripts = new Dictionary<string, string>
            {
                [StartPostgres] = LabImage.Postgres.Scripts[StartPostgres]
                    .Replace("scram-sha-256", "$POSTGRES_HOST_AUTH_METHOD", StringComparison.Ordinal),
            },
        },
    ];
}
