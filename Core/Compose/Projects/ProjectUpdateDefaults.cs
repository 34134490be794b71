using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Finds the update settings that the files leave out. A spec cannot tell them from zero.</summary>
internal static class ProjectUpdateDefaults
{
    /// <summary>By the services' names in the swarm. One that sets all three is left out.</summary>
    public static Dictionary<string, UpdateDefaults> Of(string project, StackMap model)
    {
        var all = new Dictionary<string, UpdateDefaults>(StringComparer.Ordinal);
        foreach (var service in model["services"].Children())
        {
            var config = service.Value.Child("deploy").Child("update_config");
            var defaults = new UpdateDefaults
            {
                Order = IsUnset(config, "order"),
                FailureAction = IsUnset(config, "failure_action"),
                Monitor = IsUnset(config, "monitor"),
            };
            if (defaults.Order || defaults.FailureAction || defaults.Monitor)
            {
                all[ProjectNames.Service(project, service.Key)] = defaults;
            }
        }

        return all;
    }

    private static bool IsUnset(StackValue? config, string key) => string.IsNullOrEmpty(config.Child(key).AsText());
}
