using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Asks an image for its versions and entry point, in a container without mounts or a network.</summary>
internal sealed class ImageProbe(DockerClient client, IsolatedContainers containers, TimeProvider time)
{
    private const string EntryPoint = "docker-entrypoint.sh";
    private const string Script = """
        postgres --version
        echo "library=$(getconf GNU_LIBC_VERSION || { ls /lib/ld-musl-* > /dev/null && echo musl; })"
        echo "release=$(. /etc/os-release && echo "$VERSION_CODENAME")"
        cat "$(command -v "$ENTRY_POINT")" || true
        """;

    private const int MaxValueLength = 32;
    private const long MemoryBytes = 128 << 20;
    private const long MaxProcesses = 64;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    /// <returns>Null if the image has no PostgreSQL, or does not tell where its data is.</returns>
    public async Task<PostgresImage?> RunAsync(ContainerSpec spec, string key, CancellationToken cancellationToken)
    {
        var image = await client.Images.InspectImageAsync(SwarmImage.EngineNameOf(spec.Image), cancellationToken);
        var variables = ServerCommands.VariablesOf([.. image.Config?.Env ?? [], .. spec.Env]);
        string[] command = [.. spec.Command, .. spec.Args];
        if (spec.Command.Count == 0)
        {
            command = [.. image.Config?.Entrypoint ?? [], .. spec.Args.Count > 0 ? spec.Args : image.Config?.Cmd ?? []];
        }

        var data = ServerCommands.DataOf(command, variables, "/")
            ?? variables.GetValueOrDefault(DatabaseKind.PostgresData);
        if (command.Length == 0 || data is not ['/', ..] || data.Contains("{{", StringComparison.Ordinal))
        {
            return null;
        }

        var hasEntryPoint = Path.GetFileName(command[0]) == EntryPoint;
        var parameters = new CreateContainerParameters
        {
            Image = image.ID,
            Entrypoint = ["/bin/sh"],
            OpenStdin = true,
            StopSignal = "SIGKILL",
            User = "65534",
            Env = [.. spec.Env.Where(IsSearchPath), $"ENTRY_POINT={(hasEntryPoint ? command[0] : "")}"],
            HostConfig = new HostConfig { CapDrop = ["ALL"], Memory = MemoryBytes, PidsLimit = MaxProcesses },
        };
        var output = await AskAsync(parameters, key, cancellationToken);
        if (PostgresImage.MajorIn(output) is not { } major)
        {
            return null;
        }

        var isOfficial = hasEntryPoint && PostgresImage.OnlyInitializes(output) && !ReplacesEntryPoint(spec);
        var volumes = (image.Config?.Volumes?.Keys ?? []).Select(LocalMounts.Normalize);
        return new PostgresImage(major, LocalMounts.Normalize(data), [.. volumes])
        {
            StartsPlainly = command[0] == "postgres" || (isOfficial && command is [_, "postgres" or ['-', ..], ..]),
            Library = ValueIn(output, "library="),
            Release = ValueIn(output, "release="),
        };
    }

    private static string ValueIn(string output, string key)
    {
        var line = Array.Find(output.Split('\n'), line => line.StartsWith(key, StringComparison.Ordinal)) ?? key;
        return string.Concat(line[key.Length..].Take(MaxValueLength).Where(c => !char.IsControl(c)));
    }

    private static bool IsSearchPath(string variable) => variable.StartsWith("PATH=", StringComparison.Ordinal);

    private static bool ReplacesEntryPoint(ContainerSpec spec) => spec.Mounts.Select(mount => mount.Target)
        .Concat(spec.Configs.Select(config => config.File?.Name))
        .Concat(spec.Secrets.Select(secret => ShippedArchive.Of(secret)?.Destination ?? secret.File?.Name))
        .Any(path => Path.GetFileName(path) is EntryPoint or "bin");

    private async Task<string> AskAsync(
        CreateContainerParameters parameters, string key, CancellationToken cancellationToken)
    {
        var output = "";
        using var timeout = new CancellationTokenSource(Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await containers.RunAsync(key, "the image's shell", parameters, ReadAsync, either.Token);
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new TaskException("the image has not told its version within a minute", isTemporary: true);
        }

        return output;

        async Task ReadAsync(IsolatedContainer container) =>
            output = (await container.Shell.RunAsync(Script, either.Token)).Output;
    }
}
