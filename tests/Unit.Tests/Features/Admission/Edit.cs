namespace SwarmOrleans.Tests.Unit.Admitting;

public enum FrontEnd
{
    Compose,
    Stack,
    Service,
    Console,
    DockerApi,
    Sdk,
}

/// <summary>A change of one service of the project shop, which each front end makes in its own way.</summary>
internal sealed record Edit(string Service = "web")
{
    public string? Image { get; init; }

    public ulong? Replicas { get; init; }

    public string? Constraint { get; init; }

    public long? Megabytes { get; init; }

    public string? Policy { get; init; }

    public string? Label { get; init; }

    /// <summary>A setting label without its prefix, such as <c>min-ready=1</c>.</summary>
    public string? Setting { get; init; }

    public string SettingKey => $"swarmorleans.{Setting?.Split('=')[0]}";

    public string? SettingValue => Setting?.Split('=', 2)[1];

    /// <summary>Published for port 80.</summary>
    public uint? Port { get; init; }

    /// <summary>The project's volume that replaces the one at /data.</summary>
    public string? Volume { get; init; }

    public bool RollsBack { get; init; }

    public bool Removes { get; init; }

    /// <summary>Further keys of the service in the file.</summary>
    public string? Keys { get; init; }

    public string Name => $"shop_{Service}";

    private string SettingEntry => Setting is null ? "" : $"{SettingKey}: '{SettingValue}', ";

    public Edit Over(Edit? earlier) => this with
    {
        Image = Image ?? earlier?.Image ?? "good:1",
        Replicas = Replicas ?? earlier?.Replicas ?? 1,
        Constraint = Constraint ?? earlier?.Constraint,
        Megabytes = Megabytes ?? earlier?.Megabytes ?? 10,
        Policy = Policy ?? earlier?.Policy ?? "require",
        Label = Label ?? earlier?.Label,
        Setting = Setting ?? earlier?.Setting,
        Port = Port ?? earlier?.Port,
        Keys = Volume is null ? Keys ?? earlier?.Keys : $"volumes: ['{Volume}:/data']",
    };

    public string ToYaml() => $$"""
          {{Service}}:
            image: {{Image}}
            {{Keys}}
            {{(Port is null ? "" : $"ports: ['{Port}:80']")}}
            deploy:
              mode: {{(Service == "job" ? "replicated-job" : "replicated")}}
              replicas: {{Replicas}}
              labels: {swarmorleans.volume-affinity: {{Policy}}, {{SettingEntry}}{{Label}} }
              restart_policy: {condition: {{(Service is "migrate" or "job" ? "none" : "any")}} }
              placement: {constraints: [{{Constraint}}]}
              resources: {reservations: {memory: {{Megabytes}}M} }

        """;
}
