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

    /// <returns>Why a server that writes to the volume has not saved; null if all have, or there is none.</returns>
    public async Task<string?> RunAsync(string volume, CancellationToken cancellationToken)
    {
        foreach (var writer in await containers.WritersAsync([volume], cancellationToken))
        {
            if (!writer.IsPaused && await AskAsync(writer, cancellationToken) is { } cause)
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

    private async Task<string?> AskAsync(VolumeWriter writer, CancellationToken cancellationToken)
    {
        if (writer.TaskId is null || await containers.InspectTaskAsync(writer.TaskId, cancellationToken) is not { } own)
        {
            return null;
        }

        // The server replaces its command line with a title, so its flags are taken from the container's command.
        var lines = new CommandLines(ServerCommands.VariablesOf(own.Config?.Env ?? []));
        var calls = lines.CallsOf([.. own.Config?.Entrypoint ?? [], .. own.Config?.Cmd ?? []]).ToList();
        var listed = await containers.ProcessesAsync(writer.Id, cancellationToken);
        var processes = listed.Count > 0 ? listed : calls.ConvertAll(call => string.Join(' ', call));
        if (!processes.Any(Server().IsMatch))
        {
            return null;
        }

        // An image such as GitLab's has a Redis among many programs, which its user cannot configure for a login.
        var cause = await SaveAsync(writer.TaskId, calls.SelectMany(call => call), cancellationToken);
        return processes.All(line => Server().IsMatch(line) || Companion().IsMatch(line)) ? cause : null;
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

    [GeneratedRegex(@"^(\S*/)?((ba|da|a)?sh|grep|tini|dumb-init|docker-init|(redis|valkey)-\S+)( |$)")]
    private static partial Regex Companion();
}
