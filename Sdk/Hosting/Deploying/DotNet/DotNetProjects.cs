using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>What the .NET host needs from a swarm: time to stop, and lasting data protection keys.</summary>
internal static partial class DotNetProjects
{
    private const int DefaultShutdownSeconds = 30;
    private const int ExitSeconds = 5;

    // The host reads its settings with each of these.
    private static readonly string[] Prefixes = ["", "DOTNET_", "ASPNETCORE_"];

    /// <summary>Also one that is published from a Dockerfile.</summary>
    public static bool IsProject(IResource resource) =>
        resource is IDotnetProgramResource || resource.HasAnnotationOfType<IProjectMetadata>();

    /// <summary>Adds what the app host's callbacks have left unset.</summary>
    public static void Complete(ComposeProject project, IResource resource, JsonObject service, bool isJob)
    {
        var timeout = DefaultShutdownSeconds;
        foreach (var text in SettingsOf(service, "ShutdownTimeoutSeconds"))
        {
            if (ushort.TryParse(text, CultureInfo.InvariantCulture, out var seconds))
            {
                timeout = Math.Max(timeout, seconds);
            }
            else if (!service.ContainsKey("stop_grace_period"))
            {
                project.Warnings.Add($"{resource.Name}: its shutdown timeout is no number in the model, so it may be "
                    + "killed before that; set stop_grace_period in PublishAsSwarmService");
            }
        }

        service.TryAdd("stop_grace_period", $"{timeout + ExitSeconds}s");
        var hasOwnKeys = SettingsOf(service, KeyFile.Setting).Any()
            || service.MountTargets().Any(target => HoldsDefaultKeys(service, target));
        if (!isJob && !hasOwnKeys && Readiness.HttpEndpointsOf(resource).Any())
        {
            project.KeyUsers.Add(ServiceEndpoints.NameOf(resource));
        }
    }

    private static IEnumerable<string> SettingsOf(JsonObject service, string name) =>
        Prefixes.Select(prefix => service.Variable(prefix + name)).OfType<string>();

    // ASP.NET Core keeps its keys below LOCALAPPDATA, or else in ~/.aspnet/DataProtection-Keys.
    private static bool HoldsDefaultKeys(JsonObject service, string target)
    {
        var directory = $"{target.TrimEnd('/')}/";
        string?[] bases = [service.Variable("HOME"), service.Variable("LOCALAPPDATA"), $"/home/{service["user"]}"];
        return UsualKeyDirectory().IsMatch(directory)
            || bases.Any(path => $"{path}/".StartsWith(directory, StringComparison.Ordinal));
    }

    [GeneratedRegex(@"(^/root|^/home(/app)?|/\.aspnet|/ASP\.NET|/DataProtection-Keys)/\z")]
    private static partial Regex UsualKeyDirectory();
}
