using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using ImagesClient = SwarmOrleans.Contracts.Images.ImagesClient;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary><c>swarmctl image</c>.</summary>
internal static class ImageCommands
{
    public static Command Create(GlobalOptions globals) => new("image", "Manage the swarm's image store") { Push(globals), List(globals), Remove(globals), Prune(globals) };

    private static Command Push(GlobalOptions globals)
    {
        var image = new Argument<string?>("IMAGE") { Description = "image in the local engine, or in the archive if that has several", Arity = ArgumentArity.ZeroOrOne };
        var archive = new Option<string?>("--archive") { Description = "read a file from docker save or an OCI archive, plain or gzip; - for standard input", HelpName = "FILE" };
        var name = new Option<string?>("--as") { Description = "name in the image store; by default the image's own, without its registry", HelpName = "NAME[:TAG]" };
        var platform = new Option<string?>("--platform")
        {
            Description = "platform to push, if the image has several",
            HelpName = "OS/ARCH[/VARIANT]",
        };
        var command = new Command("push", "Copy an image to the managers, and print its reference") { image, archive, name, platform };
        var expire = new Option<bool>("--expire")
        {
            Description = "let the image expire when no release needs it, like one that compose up has built",
        };
        command.Add(expire);
        command.SetAction(async (result, cancellationToken) =>
        {
            var (source, file) = (result.GetValue(image), result.GetValue(archive));
            var target = result.GetValue(name) is { } given ? TargetOf(name.Name, given) : null;
            var local = source is null ? null : ImageReference.TryParse(source)?.Familiar ?? throw new CommandException($"IMAGE: \"{source}\" is not a valid image reference");
            _ = local ?? file ?? throw new CommandException("name an image of the local engine, or pass --archive");
            var wanted = result.GetValue(platform) is { } text ? ImagePlatform.Parse(platform.Name, text) : null;
            var pusher = new ImagePusher(globals, result) { Platform = wanted, Expires = result.GetValue(expire) };
            var response = file is null
                ? await pusher.PushLocalAsync(
                    local!, await LocalDocker.FindAsync(local!, null, cancellationToken) ?? throw new CommandException($"the local engine has no image {local}"), target ?? TargetOf("IMAGE", local), cancellationToken)
                : await pusher.ReadAsync(
                    file == "-" ? "the archive" : file,
                    () => ArchiveFiles.OpenAsync(file == "-" ? globals.OpenInput() : File.OpenRead(file), cancellationToken),
                    local,
                    found => pusher.PushAsync(found, target ?? TargetOf("IMAGE", found.Name), cancellationToken));
            globals.WriteResult(result, response, response.Reference);
        });
        return command;
    }

    private static SwarmImage TargetOf(string field, string? name) => name is null ? throw new CommandException("the image has no name in the archive; pass --as NAME[:TAG]")
        : SwarmImage.For(name) is { Digest: null } target && !ImageReference.TryParse(name)!.IsPinned ? target
        : throw new CommandException($"{field}: \"{name}\" cannot name an image in the store; pass --as NAME[:TAG], in lowercase and without a digest");

    private static Command List(GlobalOptions globals)
    {
        var managers = 0u;
        return ListCommand.Create<ImageStatus>(
            globals,
            "images",
            new TextTable("Name", "Tags", "Digest", "Platform", "Size", "Pushed", "Copies", "Services")
            {
                Optional = ["Platform", "Pushed", "Copies"],
            },
            async (result, cancellationToken) =>
            {
                var response = await Connect(globals, result)
                    .ListImagesAsync(new ListImagesRequest(), cancellationToken: cancellationToken);
                StackReport.Warn(globals, response.Warnings);
                managers = response.Managers;
                return response.Images;
            },
            status => status.Image.Id,
            status =>
            [
                status.Image.Name, string.Join(',', status.Image.Tags), ImageManifest.Abbreviate(status.Image.Digest), $"{status.Image.Platform.Os}/{status.Image.Platform.Architecture}",
                ByteSize.Format(status.Image.Blobs.Sum(blob => blob.Size)),
                Text.Time(status.Image.PushedAt),
                $"{status.Copies}/{managers}",
                string.Join(',', status.Services),
            ]);
    }

    private static Command Remove(GlobalOptions globals)
    {
        var command = BatchCommand.Command(globals, "remove", "Remove tags or images, given as NAME[:TAG] or NAME@DIGEST", "IMAGE", async (result, reference, cancellationToken) =>
            Write(globals, result, await Connect(globals, result).RemoveImageAsync(
                new RemoveImageRequest { Reference = reference }, cancellationToken: cancellationToken)));
        command.Aliases.Add("rm");
        return command;
    }

    private static Command Prune(GlobalOptions globals)
    {
        var all = new Option<bool>("--all", "-a") { Description = "also remove unused images that have a tag" };
        var command = new Command("prune", "Remove images without a tag that no spec or revision names") { all };
        command.SetAction(async (result, cancellationToken) =>
            Write(globals, result, await Connect(globals, result).PruneImagesAsync(
                new PruneImagesRequest { All = result.GetValue(all) }, cancellationToken: cancellationToken)));
        return command;
    }

    private static ImagesClient Connect(GlobalOptions globals, ParseResult result) => new(globals.Connect(result));

    private static void Write(GlobalOptions globals, ParseResult result, RemoveImagesResponse response) => globals.WriteResult(
        result, response, string.Join('\n', response.Untagged.Select(tag => $"Untagged {tag}").Concat(response.Removed.Select(id => $"Removed {id}")).DefaultIfEmpty("No image was removed.")));
}
