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

    public bool RollsBack { get; init; }

    public bool Removes { get; init; }

    /// <summary>Further keys of the service in the file.</summary>
    public string? Keys { get; init; }

    public string Name => $"shop_{Service}";

    public Edit Over(Edit? earlier) => this with
    {
        Image = Image ?? earlier?.Image ?? "good:1",
        Replicas = Replicas ?? earlier?.Replicas ?? 1,
        Constraint = Constraint ?? earlier?.Constraint,
        Megabytes = Megabytes ?? earlier?.Megabytes ?? 10,
        Policy = Policy ?? earlier?.Policy ?? "require",
        Label = Label ?? earlier?.Label,
        Keys = Keys ?? earlier?.Keys,
    };

    public string ToYaml() => $$"""
          {{Service}}:
            image: {{Image}}
            {{Keys}}
            deploy:
              replicas: {{Replicas}}
              labels: {swarmorleans.volume-affinity: {{Policy}}, {{Label}} }
              restart_policy: {condition: {{(Service == "migrate" ? "none" : "any")}} }
              placement: {constraints: [{{Constraint}}]}
              resources: {reservations: {memory: {{Megabytes}}M} }

        """;
}
