using System.Text.Json.Nodes;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>What a local run does for PostgreSQL. Its types are in a package that an app host may lack.</summary>
internal sealed class Postgres(ComposeProject project, List<IResource> resources, StartOrder order)
{
    // The arguments are the host, and then each database's name and statement.
    private const string Script = """
        export PGHOST="$1" PGUSER="${POSTGRES_USER:-postgres}" PGPASSWORD="$POSTGRES_PASSWORD" PGDATABASE=postgres
        shift
        while [ $# -gt 0 ]; do
          found=$(echo "select 1 from pg_database where datname = :'name'" | psql -XwAt -v ON_ERROR_STOP=1 -v name="$1")
          [ -n "$found" ] || psql -Xw -c "$2"
          shift 2
        done
        """;

    private static readonly string[] SharedKeys = ["image", "pull_policy", "environment", "secrets", "networks"];

    public static bool IsServer(IResource resource) => resource.GetType().Name == "PostgresServerResource";

    public static bool HasData(IResource resource) =>
        IsServer(resource) && resource.Annotations.OfType<ContainerMountAnnotation>()
            .Any(mount => DatabaseKind.Postgres.IsUsualMount(mount.Target));

    /// <summary>Adds a job for each server's missing databases, so that the server itself does not change.</summary>
    public void AddJobs(DistributedApplicationModel model)
    {
        var children = model.Resources.OfType<IResourceWithParent>()
            .Where(child => resources.Contains(child.Parent) && TextOf(child, "DatabaseName") is not null);
        foreach (var databases in children.Where(database => !HasOwnJob(database)).GroupBy(child => child.Parent))
        {
            if (IsServer(databases.Key) && !order.IsManual(databases.Key))
            {
                AddJob(databases.Key, [.. databases]);
                continue;
            }

            project.Warnings.AddRange(databases.Select(database => $"database {database.Name} is not created"));
        }
    }

    private static string? TextOf(object? item, string property) =>
        item?.GetType().GetProperty(property)?.GetValue(item) as string;

    private static string[] ArgumentsOf(IResource database)
    {
        var name = TextOf(database, "DatabaseName")!;
        var own = database.Annotations.LastOrDefault(a => a.GetType().Name == "PostgresCreateDatabaseScriptAnnotation");
        var quoted = name.Replace("\"", "\"\"", StringComparison.Ordinal);
        return [name, TextOf(own, "Script") ?? $"create database \"{quoted}\""];
    }

    private bool HasOwnJob(IResource database)
    {
        var job = resources.Find(r => order.IsJob(r) && !order.IsManual(r) && StartOrder.UsedBy(r).Contains(database));
        if (job is not null && database.Annotations.Any(annotation => TextOf(annotation, "Script") is not null))
        {
            project.Warnings.Add($"{database.Name}: its creation script is ignored; {job.Name} has to create it");
        }

        return job is not null;
    }

    private void AddJob(IResource server, List<IResource> databases)
    {
        var host = ServiceEndpoints.NameOf(server);
        var model = project.Services.Map(host);

        // No resource's name has an underscore.
        var name = $"{host}_databases";
        var job = project.Services.Map(name);
        foreach (var key in SharedKeys.Where(model.ContainsKey))
        {
            job[key] = model[key]!.DeepClone();
        }

        if (job["networks"] is JsonObject withAliases)
        {
            job["networks"] = ServiceWriter.ListOf(withAliases.Select(network => network.Key));
        }

        string[] command = ["sh", "-ec", Script.ReplaceLineEndings("\n"), "sh", host];
        job["entrypoint"] = ServiceWriter.ListOf(
            command.Concat(databases.SelectMany(ArgumentsOf)).Select(ComposeProject.Escape));

        // A server with other volumes may be empty, so the job has to run again.
        job.Map("environment")["SERVER_VOLUMES"] = model["volumes"]?.ToJsonString() ?? "";
        job["restart"] = "on-failure:3";
        job.Map("depends_on").Map(host)["condition"] = "service_healthy";
        job.Map("deploy")["mode"] = "replicated-job";
        job.Labels()["swarmorleans.backup"] = "off";
        if (model.Labels()[ServiceMaps.SecretEnvLabel] is { } variables)
        {
            job.Labels()[ServiceMaps.SecretEnvLabel] = variables.DeepClone();
        }

        foreach (var user in resources.Where(r => r != server && StartOrder.UsedBy(r).Intersect(databases).Any()))
        {
            var dependencies = project.Services.Map(ServiceEndpoints.NameOf(user)).Map("depends_on");
            dependencies.Map(name)["condition"] = "service_completed_successfully";
        }
    }
}
