namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Says what to use in place of a resource or value that a swarm cannot provide.</summary>
internal static class Replacements
{
    // By a part of the type's name, since an app host may lack the packages. The first match counts.
    private static readonly (string Part, string Method)[] Containers =
    [
        ("Postgres", "AddPostgres"),
        ("Redis", "AddRedis"),
        ("Sql", "AddSqlServer"),
        ("ServiceBus", "AddRabbitMQ and its client"),
        ("EventHubs", "AddKafka and its client"),
    ];

    /// <summary>For a value that is only known once another tool has provisioned something.</summary>
    public static string ForValue(object value)
    {
        if (OwnerOf(value) is not { } owner)
        {
            return $"a value of type {value.GetType().Name} cannot be deployed; pass it with AddParameter";
        }

        var type = owner.GetType().Name;
        var outside = $"keep it where it is, and use AddConnectionString(\"{owner.Name}\")";
        var container = Array.Find(Containers, entry => type.Contains(entry.Part, StringComparison.Ordinal)).Method;
        var replacement = container is null ? outside : $"use {container} with a data volume, or {outside}";
        if (type.Contains("KeyVault", StringComparison.Ordinal))
        {
            replacement = "pass each of its secrets with AddParameter(name, secret: true)";
        }
        else if (type.Contains("ApplicationInsights", StringComparison.Ordinal))
        {
            replacement = $"use WithDashboard, or {outside}";
        }

        return $"a swarm cannot provision {owner.Name} ({type}); {replacement}";
    }

    /// <summary>For an endpoint of a resource that has no service.</summary>
    public static string ForEndpoint(IResource resource)
    {
        var replacement = resource is ExecutableResource and not IDotnetProgramResource
            ? "call PublishAsDockerFile on it"
            : "deploy it to this environment, or pass its address with AddExternalService or AddConnectionString";
        return $"it refers to an endpoint of {resource.Name}, which is not deployed to this swarm; {replacement}";
    }

    private static IResource? OwnerOf(object value) =>
        value as IResource ?? (value as IValueWithReferences)?.References.OfType<IResource>().FirstOrDefault();
}
