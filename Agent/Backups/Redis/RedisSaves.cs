using System.Text.RegularExpressions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Has Redis and Valkey save before a backup, since they may do so only hourly (BAK-133).</summary>
internal sealed partial class RedisSaves(IBackupContainers containers, TimeProvider time)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    /// <summary>The shell script that saves. Its arguments are those of the server.</summary>
    public static string Script => field ??= ReadScript();

    /// <returns>Why a server with its data in the volume has not saved; null if all have, or there is none.</returns>
    public async Task<string?> RunAsync(string volume, CancellationToken cancellationToken)
    {
        foreach (var writer in await containers.WritersAsync([volume], cancellationToken))
        {
            if (!writer.IsPaused && await AskAsync(writer, volume, cancellationToken) is { } cause)
            {
                return cause;
            }
        }

        return null;
    }

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(RedisSaves).Assembly.GetManifestResourceStream("redis-save.sh")!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }

    // A supervisor's command does not say where its servers listen, but their titles do.
    private static string[] AddressFlagsOf(string title) => Address().Match(title).Groups switch
    {
        [_, { Success: true } socket, _] => ["--port", "0", "--unixsocket", socket.Value],
        [_, _, { Success: true } port] => ["--port", port.Value],
        _ => [],
    };

    private async Task<string?> AskAsync(VolumeWriter writer, string volume, CancellationToken cancellationToken)
    {
        if (writer.TaskId is null || await containers.InspectTaskAsync(writer.TaskId, cancellationToken) is not { } own)
        {
            return null;
        }

        // The server replaces its command line with a title, so its flags are taken from the container's command.
        var lines = new CommandLines(ServerCommands.VariablesOf(own.Config?.Env ?? []));
        var calls = lines.CallsOf([.. own.Config?.Entrypoint ?? [], .. own.Config?.Cmd ?? []]).ToList();
        var listed = await containers.ProcessesAsync(writer.Id, cancellationToken);
        var processes = listed.Count > 0
            ? listed
            : calls.ConvertAll(call => new WriterProcess(string.Join(' ', call)));
        var servers = processes.Where(process => Server().IsMatch(process.CommandLine)).Distinct();
        foreach (var (title, directory) in servers)
        {
            // A server's working directory is that of its data. If it is unknown, the data may be in any mount.
            if (directory is not null && !await containers.IsInAsync(writer.Id, directory, volume, cancellationToken))
            {
                continue;
            }

            var arguments = calls.SelectMany(call => call).Concat(AddressFlagsOf(title));
            if (await SaveAsync(writer.TaskId, arguments, cancellationToken) is { } cause)
            {
                return cause;
            }
        }

        return null;
    }

    private async Task<string?> SaveAsync(
        string taskId, IEnumerable<string> arguments, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var spec = new ExecSpec { Command = { "/bin/sh", "-c", Script, "sh", arguments } };
            var output = new OutputTail();
            await using var process = await containers.ExecAsync(taskId, spec, either.Token);
            var status = await process.RunAsync(output.WriteAsync, output.WriteAsync, either.Token);
            return status == 0 ? null : $"the save has failed{output}";
        }
        catch (TaskException e) when (!e.IsTemporary)
        {
            return e.Message;
        }
        catch (Exception) when (timeout.IsCancellationRequested)
        {
            return $"the save took longer than {Timeout.TotalMinutes} minutes";
        }
    }

    // A sentinel has no keys.
    [GeneratedRegex(@"^(\S*/)?(redis|valkey)-server( (?!.*sentinel)|$)")]
    private static partial Regex Server();

    [GeneratedRegex(@"^\S+ (?:unixsocket:(\S+)|[^\s-]\S*:(\d+))(?: |$)")]
    private static partial Regex Address();
}
