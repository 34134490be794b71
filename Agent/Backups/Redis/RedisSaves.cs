using System.Text.RegularExpressions;
using Docker.DotNet.Models;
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
            if (writer is { IsPaused: false, TaskId: { } taskId }
                && (await containers.ProcessesAsync(writer.Id, cancellationToken)).Any(Server().IsMatch)
                && await SaveAsync(taskId, cancellationToken) is { } cause)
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

    // The server replaces its command line with a title, so its flags are taken from the container's command.
    private static IEnumerable<string> ArgumentsOf(ContainerConfig? config)
    {
        var lines = new CommandLines(ServerCommands.VariablesOf(config?.Env ?? []));
        return lines.CallsOf([.. config?.Entrypoint ?? [], .. config?.Cmd ?? []]).SelectMany(call => call);
    }

    private async Task<string?> SaveAsync(string taskId, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var container = await containers.InspectTaskAsync(taskId, either.Token);
            var spec = new ExecSpec { Command = { "/bin/sh", "-c", Script, "sh", ArgumentsOf(container?.Config) } };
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
}
