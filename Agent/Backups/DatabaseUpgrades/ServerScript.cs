using System.Globalization;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>What a server has answered to the action "inspect".</summary>
/// <param name="Facts">Its version and directories.</param>
/// <param name="Settings">A name and a hash for each line of its configuration.</param>
internal sealed record Inspection(ServerFacts Facts, List<(string Name, string Hash)> Settings);

/// <summary>Runs the actions of an upgrade's script in a container with the mounts of a spec.</summary>
internal sealed class ServerScript(string script, ContainerSpec spec, ContainerShell shell)
{
    public static string Quote(string text) => $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    public string CommandFor(string action)
    {
        var targets = spec.Mounts.Where(mount => mount.Source.Length > 0).Select(m => LocalMounts.Normalize(m.Target));
        return CommandOf([action, .. targets.OrderBy(target => target.Length).Select(target => $"+{target}")]);
    }

    public Task<string> RunAsync(string action, CancellationToken cancellationToken) =>
        OutputOfAsync(CommandFor(action), cancellationToken);

    public Task CarryAsync(string from, string to, CancellationToken cancellationToken) =>
        OutputOfAsync(CommandOf(["carry", from, to]), cancellationToken);

    public async Task DumpAsync(Stream file, CancellationToken cancellationToken)
    {
        var errors = new OutputTail();
        await using var process = await shell.StartAsync(null, CommandFor("dump"), hasInput: false, cancellationToken);
        var status = await process.RunAsync(file.WriteAsync, errors.WriteAsync, cancellationToken);
        if (status != 0)
        {
            throw new BackupException($"the dump exited with status {status}{errors}");
        }
    }

    public async Task<Inspection> InspectAsync(CancellationToken cancellationToken)
    {
        var output = await RunAsync("inspect", cancellationToken);
        var contents = DumpDescriptions.Parse(output, new Dictionary<string, string>());
        var facts = new ServerFacts
        {
            Major = PostgresImage.MajorIn(contents.ServerVersion) ?? 0,
            Extensions = { contents.Extensions },
            Directories = { contents.Directories.Select(entry => Path.Join(entry.Mount, entry.Path)) },
        };
        var inspection = new Inspection(facts, []);
        foreach (var line in output.Split('\n').Distinct())
        {
            switch (line.Split('\t'))
            {
                case ["output", var path]:
                    facts.Outputs.Add(path);
                    break;
                case ["setting", var name, var hash]:
                    inspection.Settings.Add((name, hash));
                    break;
                case ["size", var text] when long.TryParse(text, CultureInfo.InvariantCulture, out var size):
                    facts.SizeBytes = size;
                    break;
            }
        }

        var isNormal = facts.Directories.Concat(facts.Outputs).All(path => !path.Split('/').Contains(".."));
        if (facts is not { Major: > 0, SizeBytes: > 0, Directories.Count: > 0 } || !isNormal)
        {
            throw new BackupException("the server's description is invalid, or longer than 64 KiB");
        }

        facts.Data = facts.Directories[0];
        return inspection;
    }

    private string CommandOf(string[] arguments) => $"set -- {string.Join(' ', arguments.Select(Quote))}\n{script}";

    private async Task<string> OutputOfAsync(string command, CancellationToken cancellationToken)
    {
        var (status, output, errors) = await shell.RunAsync(command, cancellationToken);
        if (status != 0)
        {
            var cause = errors.ToString().TrimStart(':', ' ');
            throw new BackupException(cause.Length > 0 ? cause : $"its shell exited with status {status}");
        }

        return output;
    }
}
