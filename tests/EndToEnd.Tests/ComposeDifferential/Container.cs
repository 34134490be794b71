using System.Globalization;
using System.Text.Json.Nodes;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>A container of the project, as its engine describes it.</summary>
internal sealed class Container(JsonNode inspected)
{
    public string Id => (string)inspected[nameof(Id)]!;

    public string Key => Label(Project.KeyLabel)!;

    /// <summary>The key with Compose's container number or the task's slot, such as db.1.</summary>
    public string Replica
    {
        get
        {
            var slot = Label("com.docker.swarm.task.name")?.Split('.')[^2];
            return $"{Key}.{slot ?? Label("com.docker.compose.container-number")}";
        }
    }

    public string Status => (string)inspected["State"]![nameof(Status)]!;

    public bool IsRunning => Status == "running";

    public bool IsHealthy => (string?)inspected["State"]!["Health"]?[nameof(Status)] is null or "healthy";

    /// <summary>On its host.</summary>
    public string ProcessId => ((int)inspected["State"]!["Pid"]!).ToString(CultureInfo.InvariantCulture);

    public string StartedAt => (string)inspected["State"]![nameof(StartedAt)]!;

    public string Hostname => (string)inspected["Config"]![nameof(Hostname)]!;

    public string Version => inspected["Config"]!["Env"]!.AsArray()
        .Select(variable => (string)variable!)
        .Single(variable => variable.StartsWith("VERSION=", StringComparison.Ordinal));

    /// <summary>The paths at which it mounts volumes.</summary>
    public IEnumerable<string> Volumes => inspected["Mounts"]!.AsArray()
        .Where(mount => (string?)mount!["Type"] == "volume")
        .Select(mount => (string)mount!["Destination"]!);

    private string? Label(string name) => (string?)inspected["Config"]!["Labels"]![name];
}
