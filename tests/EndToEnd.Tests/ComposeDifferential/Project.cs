using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.Lab.Engines;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>One version of a generated Compose file.</summary>
/// <param name="Name">The project's name.</param>
/// <param name="Servers">Each depends on earlier ones only.</param>
internal sealed record Project(string Name, IReadOnlyList<Server> Servers)
{
    /// <summary>The label of every container, whose value is its service's key.</summary>
    public const string KeyLabel = "differential";

    public const string MigrationKey = "migrate";

    /// <summary>The volume in which the migration notes each run.</summary>
    public const string Journal = "journal";

    public static LabImage Image { get; } = new("server")
    {
        Instructions = ["""CMD ["/bin/serve"]"""],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/serve"] = """
                trap "exit $STOP_STATUS" TERM
                echo "$KEY" > /www/key
                echo "$PASSWORD" > /www/password
                [ -z "$STORE" ] || [ "$(timeout 2 wget -qO- "http://$STORE/password")" = "$PASSWORD" ] || exit 1
                sleep "$START_SECONDS" & wait
                httpd -f -p 0.0.0.0:80 -h /www & wait
                """,
            ["/bin/migrate"] = """
                if [ -e /tmp/ran ]; then container=same; else container=new; fi
                touch /tmp/ran
                echo "version $VERSION in the $container container" >> /journal/runs
                exit "$STATUS"
                """,
            ["/www/key"] = "",
        },
    };

    public static LabImage ImageWithVolume { get; } = Image with
    {
        Name = "server-with-volume",
        Instructions = [.. Image.Instructions, "VOLUME /image"],
    };

    public int MigrationVersion { get; init; } = 1;

    public int Password { get; init; } = 1;

    public bool MigrationFails { get; init; }

    public bool HasMigration => Servers.Any(server => server.AwaitsMigration);

    /// <summary>Every name that one of the servers has, or may get by an edit.</summary>
    public IEnumerable<string> DnsNames =>
        Servers.SelectMany(server => (string[])[server.Key, server.Hostname, server.ContainerName]);

    public Project With(Server changed) =>
        this with { Servers = [.. Servers.Select(server => server.Key == changed.Key ? changed : server)] };

    /// <summary>The file, with a line for each service.</summary>
    public override string ToString()
    {
        var services = Servers.Select(server => $"  {server.Key}: {Line(Describe(server))}").ToList();
        if (HasMigration)
        {
            services.Add($"  {MigrationKey}: {Line(DescribeMigration())}");
        }

        var volumes = Servers.Select(server => $"  {server.Key}-data:").Append($"  {Journal}:");
        return string.Join('\n', [$"name: {Name}", "services:", .. services, "volumes:", .. volumes, ""]);
    }

    private static string Line(JsonObject service) => JsonSerializer.Serialize(service);

    private static JsonObject Condition(string name) => new() { ["condition"] = name };

    private static JsonObject Condition(Server dependency) =>
        Condition(dependency.HasHealthCheck ? "service_healthy" : "service_started");

    private JsonObject Describe(Server server)
    {
        var service = new JsonObject
        {
            ["image"] = (server.HasImageVolume ? ImageWithVolume : Image).Name,
            ["pull_policy"] = "never",
            ["restart"] = server.Restart,
            ["scale"] = server.Replicas,
            ["labels"] = new JsonObject { [KeyLabel] = server.Key },
            ["environment"] = new JsonObject
            {
                ["KEY"] = server.Key,
                ["VERSION"] = server.Version,
                ["STOP_STATUS"] = server.StopStatus,
                ["START_SECONDS"] = server.StartSeconds,
                ["STORE"] = server.Store ?? "",
                ["PASSWORD"] = Password,
            },
            ["volumes"] = VolumesOf(server),
            ["depends_on"] = DependenciesOf(server),
        };
        if (server.HasHostname)
        {
            service["hostname"] = server.Hostname;
        }

        if (server.IsRouted)
        {
            var route = new JsonObject { ["swarmorleans.route"] = $"{server.Key}.test:80,plain-http" };
            service["deploy"] = new JsonObject { ["labels"] = route };
        }

        if (server.Port is { } port)
        {
            service["ports"] = new JsonArray($"{port}:80");
        }

        if (server.HasContainerName)
        {
            service["container_name"] = server.ContainerName;
        }

        if (server.HasHealthCheck)
        {
            // It needs the service's own name before the container is healthy.
            service["healthcheck"] = new JsonObject
            {
                ["test"] = $"timeout 2 wget -qO- http://{server.Key}/key",
                ["interval"] = "1s",
                ["retries"] = server.HealthRetries,
            };
        }

        return service;
    }

    private static JsonArray VolumesOf(Server server)
    {
        var volumes = new JsonArray();
        if (server.HasNamedVolume)
        {
            volumes.Add($"{server.Key}-data:/named");
        }

        if (server.HasAnonymousVolume)
        {
            volumes.Add("/anonymous");
        }

        return volumes;
    }

    private JsonObject DependenciesOf(Server server)
    {
        var dependencies = new JsonObject();
        if (server.Dependency is { } key)
        {
            dependencies[key] = Condition(Servers.Single(other => other.Key == key));
        }

        if (server.AwaitsMigration)
        {
            dependencies[MigrationKey] = Condition("service_completed_successfully");
        }

        return dependencies;
    }

    private JsonObject DescribeMigration() => new()
    {
        ["image"] = Image.Name,
        ["pull_policy"] = "never",
        ["command"] = "migrate",
        ["labels"] = new JsonObject { [KeyLabel] = MigrationKey },
        ["environment"] = new JsonObject { ["VERSION"] = MigrationVersion, ["STATUS"] = MigrationFails ? 1 : 0 },
        ["volumes"] = new JsonArray($"{Journal}:/journal"),
        ["depends_on"] = new JsonObject { [Servers[0].Key] = Condition(Servers[0]) },
    };
}
