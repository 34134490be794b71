using System.Diagnostics;
using System.Text.Json.Nodes;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Building;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>The <c>docker</c> command of one build.</summary>
/// <param name="build">What it builds.</param>
/// <param name="hasBuildx">Only <c>docker buildx</c> uses the selected builder.</param>
/// <param name="scratch">A private directory for its files.</param>
internal sealed class BuildInvocation(ImageBuild build, bool hasBuildx, string scratch)
{
    private static readonly string[] IdKeys = ["containerimage.digest", "containerimage.config.digest"];

    private readonly string _result = Path.Combine(scratch, "result");

    /// <exception cref="CommandException">The build needs buildx.</exception>
    public ProcessStartInfo Prepare()
    {
        var start = new ProcessStartInfo("docker", build.Bases.Count > 0 ? PrepareBake() : BuildArguments())
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        foreach (var (name, value) in build.Bases.Append(build).SelectMany(part => part.Variables))
        {
            start.Environment[name] = value;
        }

        // The paths are those of the user's own file, which a plain build uses without asking.
        start.Environment["BUILDX_BAKE_ENTITLEMENTS_FS"] = "0";

        // Podman's default format drops HEALTHCHECK and SHELL. Docker ignores the variable.
        start.Environment.TryAdd("BUILDAH_FORMAT", "docker");
        return start;
    }

    /// <summary>What the built image's ID may be. That depends on the builder and the engine's image store.</summary>
    public IEnumerable<string> ReadIds()
    {
        if (!File.Exists(_result))
        {
            return [];
        }

        var text = File.ReadAllText(_result).Trim();
        if (!hasBuildx)
        {
            return [text];
        }

        var metadata = JsonNode.Parse(text);
        var own = metadata?[BakeFile.Target] ?? metadata;
        return IdKeys.Select(key => (string?)own?[key]).OfType<string>();
    }

    private List<string> BuildArguments() => hasBuildx
        ? ["buildx", "build", "--load", $"--metadata-file={_result}", .. build.Arguments]
        : ["build", $"--iidfile={_result}", .. build.Arguments];

    private List<string> PrepareBake()
    {
        if (!hasBuildx)
        {
            throw new CommandException(
                $"service {build.Service}: a service: context in build.additional_contexts needs docker buildx");
        }

        var file = Path.Combine(scratch, "bake.json");
        File.WriteAllText(file, BakeFile.Of(build));
        List<string> arguments = ["buildx", "bake", $"--file={file}", $"--metadata-file={_result}", BakeFile.Target];
        var flags = build.Bases.Append(build).SelectMany(part => part.Arguments).ToList();
        if (flags.Contains("--network=host"))
        {
            arguments.Add("--allow=network.host");
        }

        if (flags.Contains("--quiet"))
        {
            arguments.Add("--progress=quiet");
        }

        return arguments;
    }
}
