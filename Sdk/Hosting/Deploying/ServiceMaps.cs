using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Reaches into a generated service.</summary>
internal static class ServiceMaps
{
    public const string ReadyLabel = "swarmorleans.ready";
    public const string ExplicitStartLabel = "swarmorleans.explicit-start";
    public const string DefaultBackupLabel = "swarmorleans.backup-default";
    public const string SecretEnvLabel = "swarmorleans.secret-env";

    /// <summary>The map under that key, which is added if it is absent.</summary>
    public static JsonObject Map(this JsonNode parent, string key) =>
        (parent[key] ??= new JsonObject()) as JsonObject
        ?? throw new DistributedApplicationException($"{parent.GetPath()}.{key} must be a JsonObject");

    public static JsonObject Labels(this JsonNode service) => service.Map("deploy").Map("labels");

    /// <summary>Removes the maps that only were there for callbacks.</summary>
    public static void Prune(this JsonObject service)
    {
        RemoveIfEmpty(service.Map("deploy"), "labels");
        RemoveIfEmpty(service, "deploy");
        RemoveIfEmpty(service, "environment");
    }

    private static void RemoveIfEmpty(JsonObject parent, string key)
    {
        if (parent[key] is JsonObject { Count: 0 })
        {
            parent.Remove(key);
        }
    }
}
