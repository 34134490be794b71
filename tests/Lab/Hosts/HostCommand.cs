using CliWrap;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>Builds the command that runs a program on a host.</summary>
internal static class HostCommand
{
    private static readonly string[] Namespaces = ["--pid", "--net", "--mount", "--uts", "--ipc"];

    // These would point a program at something outside the lab.
    private static readonly string[] HiddenPrefixes = ["DOCKER_", "SWARM_", "OTEL_", "COMPOSE_", "XDG_"];

    public static Command Create(int initId, string program, IEnumerable<string> arguments) =>
        Cli.Wrap("nsenter")
            .WithArguments([$"--target={initId}", .. Namespaces, "env", "-C", Host.Home, program, .. arguments])
            .WithEnvironmentVariables(Variables());

    private static Dictionary<string, string?> Variables()
    {
        var variables = new Dictionary<string, string?>();
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
        {
            var isProxy = name.EndsWith("_proxy", StringComparison.OrdinalIgnoreCase);
            if (isProxy || HiddenPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)))
            {
                variables[name] = null;
            }
        }

        variables["HOME"] = Host.Home;
        variables["PATH"] = string.Join(
            ':',
            $"{Host.Home}/bin",
            Path.GetDirectoryName(BuiltPrograms.Swarmd),
            Path.GetDirectoryName(BuiltPrograms.Swarmctl),
            Environment.GetEnvironmentVariable("PATH"));
        return variables;
    }
}
