using System.CommandLine;
using System.IO.Pipelines;
using System.Text;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Exec;

/// <summary><c>swarmctl cp</c>, with the path rules of <c>docker cp</c>.</summary>
internal static class CopyCommand
{
    private const int MaxErrorLength = 2000;

    /// <param name="globals">The global options.</param>
    /// <param name="project">Null outside <c>swarmctl compose</c>.</param>
    public static Command Create(GlobalOptions globals, ProjectInput? project = null)
    {
        var target = project is null ? "TARGET" : "SERVICE";
        var from = new Argument<string>("SOURCE") { Description = $"local path, {target}:PATH, or - for a tar archive on standard input" };
        var to = new Argument<string>("DESTINATION") { Description = $"local path, {target}:PATH, or - for a tar archive on standard output" };
        var index = new Option<uint?>("--index") { Description = "slot of the replica; all for an upload by default" };
        var command = new Command("cp", "Copy files between this machine and a running task") { from, to };
        if (project is not null)
        {
            command.Add(index);
        }

        command.SetAction(async (result, cancellationToken) =>
        {
            var (source, destination) = (CopyPath.Parse(result.GetValue(from)!), CopyPath.Parse(result.GetValue(to)!));
            var isUpload = source.Target is null;
            var problem = isUpload == (destination.Target is null) ? $"exactly one of SOURCE and DESTINATION must be {target}:PATH"
                : isUpload && !source.IsStream && !Path.Exists(source.Path) ? $"{source.Path}: no such file or directory"
                : destination.IsStream && globals.Terminal.HasOutput ? "DESTINATION: refusing to write an archive to a terminal"
                : null;
            var remote = problem is not null ? throw new CommandException(problem) : isUpload ? destination : source;
            List<string> targets = [remote.Target!];
            var named = project is null
                ? null
                : await new ServiceKeys(globals, project, result).FindAsync(remote.Target!, cancellationToken);
            if (named is { Replica: null })
            {
                var name = await project!.ReadNameAsync(result, cancellationToken);
                var client = globals.Client(result);
                var services = await StackServices.NamedAsync(client, name, [named.Key], cancellationToken);
                var states = await StackState.ReadAsync(globals.Connect(result), services, cancellationToken);
                if (states.Count == 0)
                {
                    throw new CommandException($"service {remote.Target} was removed");
                }

                targets = ReplicasOf(states[0], result.GetValue(index), source);
            }

            try
            {
                foreach (var task in targets)
                {
                    var request = new ExecRequest { Target = task, Copy = new CopySpec { Path = remote.Path, Upload = isUpload } };
                    using var session = await ExecCommand.OpenAsync(globals, result, request, cancellationToken);
                    await (isUpload ? UploadAsync(session, source, destination, cancellationToken) : DownloadAsync(session, source, destination, cancellationToken));
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException or ArgumentException or NotSupportedException or OperationCanceledException)
            {
                throw new CommandException(e is OperationCanceledException ? "interrupted" : $"cannot copy {result.GetValue(from)}: {e.Message}");
            }
        });
        return command;
    }

    /// <summary>As in Compose, an upload goes to every replica, and a download comes from the first.</summary>
    public static List<string> ReplicasOf(ServiceState service, uint? slot, CopyPath source)
    {
        if (slot is not null)
        {
            return [$"{service.Name}.{slot}"];
        }

        var tasks = service.Latest.Where(task => task.Slot > 0 || task.ShouldRun()).ToList();
        if (source.Target is not null || tasks.Count <= 1)
        {
            return [service.Name];
        }

        if (source.IsStream)
        {
            throw new CommandException($"standard input can go to only one replica of {service.Name}; pass --index");
        }

        return [.. tasks.OrderBy(task => task.Slot).Select(task => task.Id)];
    }

    private static async Task UploadAsync(ExecSession session, CopyPath source, CopyPath destination, CancellationToken cancellationToken)
    {
        if (!session.Started.IsDirectory && (source.IsStream || (destination.MustBeDirectory && !Directory.Exists(source.Path))))
        {
            throw new IOException($"{destination.Path} is not a directory in the task");
        }

        var name = !session.Started.IsDirectory ? destination.Name : source.IsContentOnly ? "" : source.Name;
        var archive = source.IsStream ? StandardStreams.OpenInput() : Produce(stream => TarPacker.PackAsync(source.Path, name, stream, cancellationToken));
        var receiving = ReceiveAsync(session, Stream.Null.WriteAsync, cancellationToken);
        await await Task.WhenAny(receiving, session.SendAllAsync(archive, cancellationToken));
        await receiving;
    }

    private static async Task DownloadAsync(ExecSession session, CopyPath source, CopyPath destination, CancellationToken cancellationToken)
    {
        await using var archive = Produce(stream => ReceiveAsync(session, stream.WriteAsync, cancellationToken));
        if (!destination.IsStream)
        {
            var isInside = Directory.Exists(destination.Path) && !source.IsContentOnly;
            await TarExtractor.ExtractAsync(archive, isInside ? Path.Join(destination.Path, source.Name) : destination.Path, !isInside && destination.MustBeDirectory, cancellationToken);
        }

        // The exit status comes after the end of the archive.
        await archive.CopyToAsync(destination.IsStream ? StandardStreams.OpenOutput() : Stream.Null, cancellationToken);
    }

    private static async Task ReceiveAsync(ExecSession session, ByteSink output, CancellationToken cancellationToken)
    {
        using var errors = new MemoryStream();
        if (await session.ReceiveAllAsync(output, (data, stop) => errors.Length < MaxErrorLength ? errors.WriteAsync(data, stop) : default, cancellationToken) is not 0 and var status)
        {
            throw new IOException(errors.Length > 0 ? Encoding.UTF8.GetString(errors.ToArray()).Trim() : $"tar exited with status {status}");
        }
    }

    // The writer's exception is thrown to the reader.
    private static Stream Produce(Func<Stream, Task> write)
    {
        var pipe = new Pipe(new PipeOptions(minimumSegmentSize: ExecSession.ChunkBytes));
        _ = Task.Run(() => write(pipe.Writer.AsStream(leaveOpen: true)))
            .ContinueWith(done => pipe.Writer.Complete(done.IsCanceled ? new OperationCanceledException() : done.Exception?.InnerException), TaskScheduler.Default);
        return pipe.Reader.AsStream();
    }
}
