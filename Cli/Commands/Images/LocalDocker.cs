using System.ComponentModel;
using System.Diagnostics;
using System.IO.Enumeration;
using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Building;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Processes;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>The user's <c>docker</c> command, with its own context, builder and credentials.</summary>
/// <param name="progress">Gets the standard output of builds.</param>
/// <param name="engine">Answers sooner than another command would start.</param>
internal sealed class LocalDocker(BuildOutput progress, EngineConnection engine)
{
    private const int EmptyTarSize = 1024;

    // Docker's and Podman's.
    private static readonly string[] MissingImageErrors = ["no such image", "image not known"];

    /// <summary>The image's id; null if the engine does not have it, or not for this platform.</summary>
    public static async Task<string?> FindAsync(string image, string? platform, CancellationToken cancellationToken)
    {
        var (isOk, output, error) = await RunAsync(["image", "inspect", "--format={{.Id}} {{.Architecture}}", "--", image], ReadTextAsync, cancellationToken);
        if (isOk)
        {
            var fields = output.Trim().Split(' ');
            return ImagePlatform.Allows(platform, fields.ElementAtOrDefault(1)) ? IdOf(fields[0]) : null;
        }

        if (!Array.Exists(MissingImageErrors, text => error.Contains(text, StringComparison.OrdinalIgnoreCase)))
        {
            throw new CommandException($"docker image inspect {image}: {error}");
        }

        return null;
    }

    /// <summary>Null if the engine does not have the image, or if there is no docker or no engine to ask.</summary>
    public static async Task<LocalImage?> TryInspectAsync(string image, CancellationToken cancellationToken)
    {
        string[] arguments = ["image", "inspect", "--format={{.Id}}{{range .RepoDigests}} {{.}}{{end}}", "--", image];
        try
        {
            var (isOk, output, _) = await RunAsync(arguments, ReadTextAsync, cancellationToken);
            var fields = output.Trim().Split(' ');
            return isOk ? new LocalImage(IdOf(fields[0]), fields[1..]) : null;
        }
        catch (CommandException)
        {
            return null;
        }
    }

    /// <summary>The engine's error; null after a success.</summary>
    public static async Task<string?> TryPullAsync(string image, string? platform, CancellationToken cancellationToken) =>
        await RunAsync(["pull", "--quiet", .. platform is null ? [] : (string[])[$"--platform={platform}"], "--", image], ReadTextAsync, cancellationToken) is (false, _, var error) ? error : null;

    /// <summary>Pushes a tag to its registry. Returns the engine's error; null after a success.</summary>
    public static async Task<string?> TryPublishAsync(string tag, CancellationToken cancellationToken)
    {
        var (isOk, _, error) = await RunAsync(["push", "--", tag], ReadTextAsync, cancellationToken);
        return isOk ? null : error;
    }

    /// <summary>When the image was created or last tagged; the earliest time if the engine does not say.</summary>
    public static async Task<DateTimeOffset> TaggedAtAsync(string image, CancellationToken cancellationToken)
    {
        var (created, tagged) = await TimesOfAsync(image, cancellationToken);
        return tagged > created ? tagged : created;
    }

    public static async Task<(DateTimeOffset Created, DateTimeOffset Tagged)> TimesOfAsync(
        string image, CancellationToken cancellationToken)
    {
        var (isOk, output, error) = await RunAsync(["image", "inspect", "--", image], ReadTextAsync, cancellationToken);
        if (!isOk)
        {
            throw new CommandException($"docker image inspect {image}: {error}");
        }

        using var document = JsonDocument.Parse(output);
        var found = document.RootElement[0];
        var created = TimeOf(found, "Created");
        var tagged = found.TryGetProperty("Metadata", out var metadata) ? TimeOf(metadata, "LastTagTime") : default;
        return (created, tagged);

        static DateTimeOffset TimeOf(JsonElement parent, string name) =>
            parent.TryGetProperty(name, out var text) && text.TryGetDateTimeOffset(out var time) ? time : default;
    }

    /// <summary>The image as a seekable archive.</summary>
    public static async Task<Stream> SaveAsync(string image, CancellationToken cancellationToken)
    {
        var (isOk, archive, error) = await RunAsync(["save", "--", image], ArchiveFiles.OpenAsync, cancellationToken);
        if (!isOk)
        {
            await archive.DisposeAsync();
            throw new CommandException($"docker save {image}: {error}");
        }

        return archive;
    }

    /// <summary>Whether only a pull or push gives an image a digest, unlike with containerd or Podman.</summary>
    public static async Task<bool> HasClassicStoreAsync(CancellationToken cancellationToken)
    {
        // Podman's own command lacks the field. Behind Docker's command, its version names it.
        var version = RunAsync(["version"], ReadTextAsync, cancellationToken);
        var driver = await RunAsync(["info", "--format={{.DriverStatus}}"], ReadTextAsync, cancellationToken);
        return !(await version).Output.Contains("Podman", StringComparison.Ordinal)
            && driver.IsOk
            && !driver.Output.Contains("io.containerd.snapshotter", StringComparison.Ordinal);
    }

    /// <summary>Null if the engine does not answer.</summary>
    public static async Task<string?> TryGetEngineIdAsync(EngineConnection engine, CancellationToken cancellationToken)
    {
        // The command also starts every plugin.
        if (await engine.TryReadAsync("info", "ID", cancellationToken) is { } id)
        {
            return id;
        }

        var (isOk, output, _) = await RunAsync(["info", "--format={{.ID}}"], ReadTextAsync, cancellationToken);
        return isOk ? output.Trim() : null;
    }

    /// <summary>The engine's error; null after a success.</summary>
    public static async Task<string?> TryTagAsync(string image, string tag, CancellationToken cancellationToken)
    {
        var (isOk, _, error) = await RunAsync(["tag", "--", image, tag], ReadTextAsync, cancellationToken);
        return isOk ? null : error;
    }

    /// <summary>Those of the images that the engine has, each with the label's value or an empty text.</summary>
    public static async Task<List<(string Id, string Value)>> ReadLabelAsync(
        string[] images, string label, CancellationToken cancellationToken)
    {
        // It fails if one is missing, but prints the others.
        var (_, output, _) = await RunAsync(["image", "inspect", "--", .. images], ReadTextAsync, cancellationToken);
        var found = output.StartsWith('[') ? JsonNode.Parse(output)!.AsArray() : [];
        return [.. found.Select(image => (IdOf($"{image!["Id"]}"), $"{image["Config"]?["Labels"]?[label]}"))];
    }

    /// <summary>Creates an image without files. Returns the error; null after a success.</summary>
    public static async Task<string?> TryCreateEmptyAsync(string tag, string label, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo("docker", ["import", $"--change=LABEL {label}", "-", tag])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Start(start);
        using var stop = cancellationToken.Register(process.Kill);
        await process.CompleteInputAsync(new string('\0', EmptyTarSize), cancellationToken);
        var (_, error) = await process.ReadAllTextAsync(cancellationToken);
        await process.WaitForExitAsync(cancellationToken);
        return process.ExitCode == 0 ? null : error.Trim();
    }

    /// <summary>Removes a tag, or an image by its ID, if it can.</summary>
    public static Task UntagAsync(string tag) =>
        RunAsync(["image", "rm", "--no-prune", "--", tag], ReadTextAsync, CancellationToken.None);

    /// <summary>The tags that match a pattern, each with the short ID of its image.</summary>
    public static async Task<List<(string Id, string Tag)>> ListTagsAsync(string pattern)
    {
        string[] arguments = ["images", "--format={{.ID}} {{.Repository}}:{{.Tag}}", $"--filter=reference={pattern}"];
        var (_, output, _) = await RunAsync(arguments, ReadTextAsync, CancellationToken.None);
        var lines = output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        // Some engines list all tags of an image that matches.
        var tags = lines.Select(line => line.Split(' ')).Select(fields => (Id: fields[0], Tag: fields[^1]));
        return [.. tags.Where(found => FileSystemName.MatchesSimpleExpression(pattern, found.Tag))];
    }

    /// <returns>The ID of the built image.</returns>
    public async Task<string> BuildAsync(
        ImageBuild build, bool hasBuildx, Func<string, Task> onLine, CancellationToken cancellationToken)
    {
        var scratch = Directory.CreateTempSubdirectory("swarmctl-build-");
        try
        {
            var command = new BuildInvocation(build, hasBuildx, scratch.FullName);
            await RunBuildAsync(command.Prepare(), build, onLine, cancellationToken);

            // The tag comes last, since another job on this engine may have moved it.
            foreach (var name in command.ReadIds().Append(build.Image))
            {
                var id = await engine.TryReadAsync($"images/{name}/json", "Id", cancellationToken)
                    ?? (await TryInspectAsync(name, cancellationToken))?.Id;
                if (id is not null)
                {
                    return id;
                }
            }

            throw new CommandException(
                $"the build of service {build.Service} has not loaded {build.Image} into the local engine");
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private async Task RunBuildAsync(
        ProcessStartInfo start, ImageBuild build, Func<string, Task> onLine, CancellationToken cancellationToken)
    {
        progress.Begin();
        start.RedirectStandardError = progress.TakesErrors;
        if (progress.TakesErrors && Environment.GetEnvironmentVariable("BUILDKIT_PROGRESS") == "tty")
        {
            start.Environment["BUILDKIT_PROGRESS"] = "plain";
        }

        using var process = Start(start);
        using var stop = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        var input = process.CompleteInputAsync(build.Input, CancellationToken.None);
        var errors = progress.TakesErrors ? RelayAsync(process.StandardError, cancellationToken) : Task.CompletedTask;
        while (await process.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            await onLine(line);
            progress.Add(line);
        }

        await Task.WhenAll(input, errors, process.WaitForExitAsync(cancellationToken));
        progress.End(hasSucceeded: process.ExitCode == 0);
        if (process.ExitCode != 0)
        {
            throw new CommandException($"the build of service {build.Service} has failed with status {process.ExitCode}; nothing was deployed");
        }
    }

    private async Task RelayAsync(StreamReader source, CancellationToken cancellationToken)
    {
        while (await source.ReadLineAsync(cancellationToken) is { } line)
        {
            progress.Add(line);
        }
    }

    // Podman's docker command answers for buildx too, but lacks its flags.
    public static async Task<bool> HasBuildxAsync(CancellationToken cancellationToken)
    {
        if (Environment.GetEnvironmentVariable("DOCKER_BUILDKIT")?.ToLowerInvariant() is "0" or "f" or "false")
        {
            return false;
        }

        return await BuildxCache.OfUser().WorksAsync(async () =>
        {
            var (isOk, version, _) = await RunAsync(["buildx", "version"], ReadTextAsync, cancellationToken);
            return isOk && version.Contains("buildx", StringComparison.Ordinal);
        });
    }

    // Podman leaves out the algorithm.
    private static string IdOf(string id) =>
        ImageManifest.IsDigest(ImageManifest.Sha256 + id) ? ImageManifest.Sha256 + id : id;

    private static Task<string> ReadTextAsync(Stream output, CancellationToken cancellationToken) => new StreamReader(output).ReadToEndAsync(cancellationToken);

    private static async Task<(bool IsOk, T Output, string Error)> RunAsync<T>(string[] arguments, Func<Stream, CancellationToken, Task<T>> read, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo("docker", arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Start(start);

        // A blocked read may ignore the token, as on Windows, but ends with the child.
        using var stop = cancellationToken.Register(process.Kill);
        try
        {
            var error = process.StandardError.ReadToEndAsync(cancellationToken);
            var output = await read(process.StandardOutput.BaseStream, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            return (process.ExitCode == 0, output, (await error).Trim());
        }
        finally
        {
            process.Kill();
        }
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new CommandException($"cannot run docker, which builds and exports local images: {e.Message}");
        }
    }
}
