using System.Text.RegularExpressions;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>One of <see cref="IsolatedContainers"/>.</summary>
internal sealed partial class IsolatedContainer(DockerClient client, string id)
{
    private const uint StopSeconds = 60;
    private const int QuotedLines = 3;
    private const int MaxLineLength = 300;

    private static readonly TimeSpan ExitDelay = TimeSpan.FromSeconds(2);

    public ContainerShell Shell => ShellOf("");

    public ContainerShell RootShell => ShellOf("0");

    public ContainerShell ShellOf(string user) =>
        new((spec, stop) => ExecProcess.StartAsync(client.Exec, id, new ExecSpec(spec) { User = user }, stop));

    public Task StartAsync() =>
        client.Containers.StartContainerAsync(id, new ContainerStartParameters(), CancellationToken.None);

    public Task StopAsync() => client.Containers.StopContainerAsync(
        id, new ContainerStopParameters { WaitBeforeKillSeconds = StopSeconds }, CancellationToken.None);

    /// <summary>Returns when it has exited with status 0.</summary>
    public async Task RequireSuccessAsync(CancellationToken cancellationToken)
    {
        var exit = await client.Containers.WaitContainerAsync(id, cancellationToken);
        if (exit.StatusCode != 0)
        {
            throw new BackupException($"a container exited with status {exit.StatusCode}");
        }
    }

    /// <summary>The last line of its standard output; empty for none.</summary>
    public async Task<string> LastOutputLineAsync(CancellationToken cancellationToken)
    {
        var parameters = new ContainerLogsParameters { ShowStdout = true, Tail = "40" };
        using var log = await client.Containers.GetContainerLogsAsync(id, parameters, cancellationToken);
        var (output, _) = await log.ReadOutputToEndAsync(cancellationToken);
        return string.Concat(output.TrimEnd().Split('\n')[^1].Take(MaxLineLength).Where(c => !char.IsControl(c)));
    }

    /// <summary>How it has exited; null if it has not.</summary>
    public async Task<string?> FindExitAsync(CancellationToken cancellationToken)
    {
        // The engine reports the end of a command before that of its container.
        await Task.Delay(ExitDelay, cancellationToken);
        var container = await client.Containers.InspectContainerAsync(id, cancellationToken);
        if (container.State is not { Status: "exited" } state)
        {
            return null;
        }

        var parameters = new ContainerLogsParameters { ShowStdout = true, ShowStderr = true, Tail = "40" };
        using var log = await client.Containers.GetContainerLogsAsync(id, parameters, cancellationToken);
        var (output, errors) = await log.ReadOutputToEndAsync(cancellationToken);
        var lines = $"{output}\n{errors}".Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var quoted = lines.Select(line => Complaint().Match(line).Value)
            .Where(line => line.Length > 0 && !line.Contains("the database system is", StringComparison.Ordinal))
            .DefaultIfEmpty(lines.LastOrDefault("no output"))
            .TakeLast(QuotedLines)
            .Select(line => string.Concat(line.Take(MaxLineLength).Where(c => !char.IsControl(c))));
        var cause = state.OOMKilled ? "out of memory" : string.Join("; ", quoted);
        return $"exited with status {state.ExitCode}: {cause}";
    }

    [GeneratedRegex("(FATAL:|PANIC:|[Ee]rror:|unrecognized|invalid|could not).*")]
    private static partial Regex Complaint();
}
