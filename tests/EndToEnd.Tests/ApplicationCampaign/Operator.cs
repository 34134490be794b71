using System.Text.RegularExpressions;
using CliWrap.Buffered;
using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>Runs swarmctl in the client's checkout, through a context that names all managers.</summary>
internal sealed partial class Operator(TestLab lab, History history)
{
    private const string TimeoutSeconds = "240";

    /// <summary>All that the commands have printed, and when each ended.</summary>
    public List<(string Output, DateTimeOffset End)> Transcript { get; } = [];

    public async Task ConnectAsync()
    {
        var login = Path.Combine(lab.Directory, "login");
        var addresses = lab.Managers.Select(host => host.Swarmd.Address);
        await lab.Swarm.CtlAsync("login", "create", "campaign", "--directory", login);
        await lab.Swarm.CtlAsync("ingress", "enable");
        await lab.Client.RunAsync(
            "swarmctl",
            ["context", "create", "lab", "--use", "--login", login, .. addresses]);
    }

    /// <summary>Runs a command line, and answers its questions with yes.</summary>
    /// <returns>True if it exited with 0.</returns>
    public async Task<bool> RunAsync(string line)
    {
        history.Note($"swarmctl {line}");
        var result = await TryAsync($"{line} 2>&1 <<< y");
        Transcript.Add((result.StandardOutput, TimeProvider.System.GetUtcNow()));
        var output = result.StandardOutput.Lines().TakeLast(result.IsSuccess ? 3 : 10);
        history.Note($"exit status {result.ExitCode}: {string.Join(" | ", output)}");
        return result.IsSuccess;
    }

    /// <summary>The objects that a command prints as JSON.</summary>
    /// <exception cref="LabException">It has printed none, and failed.</exception>
    public async Task<List<T>> QueryAsync<T>(string line)
        where T : IMessage, new()
    {
        var result = await TryAsync($"{line} --output json");
        if (!result.IsSuccess && result.StandardOutput.Length == 0)
        {
            throw new LabException($"swarmctl {line}: {result.StandardError}");
        }

        return [.. result.StandardOutput.Lines().Select(JsonParser.Default.Parse<T>)];
    }

    /// <summary>Runs the first remedy that has commands, of the first problem that has such a remedy.</summary>
    /// <param name="tried">The texts of the remedies that have run during this outage.</param>
    public async Task FollowStatusAsync(HashSet<string> tried)
    {
        var problems = (await QueryAsync<ListProblemsResponse>("status")).Single().Problems;
        var listed = problems.Where(problem => problem.Severity != Problem.Types.Severity.Advice).ToList();
        foreach (var problem in listed)
        {
            history.Note($"status: {problem.Id}: {problem.Cause}; {problem.Remedy}");
        }

        // The operator mends no source code. If a start without the fix has not helped, the next remedy must.
        var remedy = listed.SelectMany(problem => problem.Remedies)
            .Where(each => each.Commands.Count > 0)
            .FirstOrDefault(each => tried.Add(each.Text) || !NeedsFix(each));
        foreach (var command in remedy?.Commands ?? [])
        {
            await RunAsync(Program().Replace(command, ""));
        }
    }

    /// <summary>Undoes a drain, which may or may not have happened.</summary>
    public Task<bool> ActivateAsync(Host host) => history.ExpectAsync($"{host} can be activated", async () =>
    {
        var result = await lab.Client.TryAsync("swarmctl", "node", "activate", host.Name);
        return result.IsSuccess || result.StandardError.Contains("is already active", StringComparison.Ordinal);
    });

    private static bool NeedsFix(ProblemRemedy remedy) =>
        remedy.Text.StartsWith("fix the error", StringComparison.Ordinal);

    [GeneratedRegex("^swarmctl ")]
    private static partial Regex Program();

    private Task<BufferedCommandResult> TryAsync(string line) => lab.Client.TryAsync(
        "bash", "-c", $"cd {Project.Name}; timeout --signal=KILL {TimeoutSeconds} swarmctl {line}");
}
