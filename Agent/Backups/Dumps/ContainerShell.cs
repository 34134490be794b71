using System.Text;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Runs shell commands in a task's container, or in its scratch copy.</summary>
internal sealed class ContainerShell(Func<ExecSpec, CancellationToken, Task<IExecChannel>> exec)
{
    // Otherwise "pg_dump | gzip" would succeed without a database.
    private const string Preamble = "if (set -o pipefail) 2>/dev/null; then set -o pipefail; fi\n";
    private const string DefaultShell = "/bin/sh";
    private const int MaxOutputLength = 64 << 10;

    // With xpg_echo, bash prints what dash would have.
    private static readonly string[] Shells = [DefaultShell, "bash -O xpg_echo", "ash", "ksh", "mksh", "busybox sh"];

    /// <summary>The first shell with pipefail; null if there is none, or the command needs none (BAK-41).</summary>
    public async Task<string?> FindPipefailAsync(BackupCommand command, CancellationToken cancellationToken)
    {
        if (!command.HasPipeline)
        {
            return null;
        }

        var probes = Shells.Select(shell => $"if {shell} -c 'set -o pipefail'; then echo '{shell}'; exit; fi");
        var result = await RunAsync(string.Join('\n', probes), cancellationToken);
        return Array.Find(Shells, result.Output.Split('\n').Contains);
    }

    /// <summary>Starts a script with a shell, or with /bin/sh if that is null.</summary>
    public Task<IExecChannel> StartAsync(
        string? shell, string script, bool hasInput, CancellationToken cancellationToken)
    {
        var program = (shell ?? DefaultShell).Split(' ');
        var spec = new ExecSpec { Command = { program, "-ec", Preamble + script }, Stdin = hasInput };
        return exec(spec, cancellationToken);
    }

    /// <summary>Runs a script that prints little.</summary>
    public Task<(int Status, string Output, OutputTail Errors)> RunAsync(
        string script, CancellationToken cancellationToken) => RunAsync(script, input: null, cancellationToken);

    /// <summary>Runs a script that reads and prints little.</summary>
    public async Task<(int Status, string Output, OutputTail Errors)> RunAsync(
        string script, string? input, CancellationToken cancellationToken)
    {
        var output = new StringBuilder();
        var errors = new OutputTail();
        await using var process = await StartAsync(null, script, hasInput: input is not null, cancellationToken);
        if (input is not null)
        {
            await process.WriteAsync(Encoding.UTF8.GetBytes(input), cancellationToken);
            process.CloseInput();
        }

        var status = await process.RunAsync(CollectAsync, errors.WriteAsync, cancellationToken);
        return (status, output.ToString(), errors);

        ValueTask CollectAsync(ReadOnlyMemory<byte> data, CancellationToken stop)
        {
            if (output.Length < MaxOutputLength)
            {
                output.Append(Encoding.UTF8.GetString(data.Span));
            }

            return default;
        }
    }
}
