namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>The source of a preview: a built page behind a password.</summary>
internal static class Preview
{
    public const string Domain = "preview.test";
    public const string Page = "a preview";
    public const string Marker = "PREVIEW=1";
    public const string Credentials = "ana:secret";

    private const string Hash = "$2y$10$kvqnzK2EK32MOtCDeS9gxu6DMKOL4rbF.pPSJ2rFqDYBi08zijW7e";

    private const string Compose = $$"""
        services:
          web:
            build: .
            restart: unless-stopped
            environment: [{{Marker}}]
            deploy:
              update_config: {monitor: 2s}
              labels:
                swarmorleans.route: ${ROUTE:-$COMPOSE_PROJECT_NAME.{{Domain}}}:80,plain-http${LOGIN-,basic-auth=users}
        secrets:
          users: {file: users.txt}
        """;

    private const string ProductionData = $"""
        services:
          web:
            volumes: ["data:/data"]
        volumes:
          data:
            name: {Project.Volume}
        """;

    private const string Dockerfile = """
        FROM base
        STOPSIGNAL SIGKILL
        CMD ["httpd", "-f", "-h", "/www"]
        COPY index.html /www/
        """;

    public static IReadOnlyList<string> Stacks { get; } = ["pr-1", "pr-2"];

    /// <summary>Each version has another page and other users.</summary>
    public static async Task WriteAsync(Member member, int version)
    {
        await File.WriteAllTextAsync($"{member.Home}/compose.yaml", Compose);
        await File.WriteAllTextAsync($"{member.Home}/data.yaml", ProductionData);
        await File.WriteAllTextAsync($"{member.Home}/Dockerfile", Dockerfile);
        await File.WriteAllTextAsync($"{member.Home}/.dockerignore", "*\n!index.html\n");
        await File.WriteAllTextAsync($"{member.Home}/index.html", $"{Page}, version {version}");
        await File.WriteAllTextAsync($"{member.Home}/users.txt", $"ana:{Hash}\nguest{version}:{Hash}\n");
    }
}
