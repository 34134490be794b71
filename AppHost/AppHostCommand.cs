using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;

namespace SwarmOrleans.AppHost;

/// <summary>The command line: how large the swarm is, and how it runs.</summary>
internal static class AppHostCommand
{
    private const int HighestPort = ushort.MaxValue - SwarmResource.MaxManagers - SwarmResource.MaxWorkers;

    public static RootCommand Create(Func<AppHostOptions, CancellationToken, Task<int>> run)
    {
        var managers = Number("--managers", "number of managers", 3, 1, SwarmResource.MaxManagers);
        var workers = Number("--workers", "number of workers", 2, 0, SwarmResource.MaxWorkers);
        var port = Number("--port", "remote API port of the first node; the other nodes use the following ports", 4242, 1, HighestPort);
        var executor = new Option<SwarmExecutor>("--executor")
        {
            Description = "auto, docker or process",
            DefaultValueFactory = _ => SwarmExecutor.Auto,
            CustomParser = given => Enum.TryParse<SwarmExecutor>(given.Tokens[0].Value, ignoreCase: true, out var parsed) && !char.IsDigit(given.Tokens[0].Value[0])
                ? parsed
                : Refused<SwarmExecutor>(given, $"--executor: \"{given.Tokens[0].Value}\" is not auto, docker or process"),
        };
        var stateDirectory = new Option<string?>("--state-dir") { Description = "directory for persistent state; a temporary one by default" };
        stateDirectory.Validators.Add(given =>
        {
            if (given.Tokens.Count > 0 && (given.Tokens[0].Value.Length == 0 || File.Exists(given.Tokens[0].Value)))
            {
                given.AddError($"--state-dir: \"{given.Tokens[0].Value}\" is not a directory");
            }
        });
        var restart = new Option<bool>("--restart") { Description = "restart a node when its process exits" };
        var root = new RootCommand("Run a local swarm with a dashboard") { managers, workers, executor, stateDirectory, port, restart };
        root.SetAction((result, cancellationToken) => run(
            new AppHostOptions(
                result.GetValue(managers), result.GetValue(workers), result.GetValue(executor), result.GetValue(stateDirectory), result.GetValue(port), result.GetValue(restart)),
            cancellationToken));
        return root;
    }

    private static Option<int> Number(string name, string description, int usual, int least, int most) => new(name)
    {
        Description = description,
        DefaultValueFactory = _ => usual,
        CustomParser = given => int.TryParse(given.Tokens[0].Value, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : Refused<int>(given, $"{name}: \"{given.Tokens[0].Value}\" is not a number from {least} to {most}"),
    };

    private static T? Refused<T>(ArgumentResult given, string reason)
    {
        given.AddError(reason);
        return default;
    }
}

/// <summary>The parsed command line.</summary>
/// <param name="Managers">Number of managers.</param>
/// <param name="Workers">Number of workers.</param>
/// <param name="Executor">How tasks run.</param>
/// <param name="StateDirectory">Where the state is kept; null for a temporary directory.</param>
/// <param name="Port">Port of the first node.</param>
/// <param name="Restart">Nodes that die are started again.</param>
internal sealed record AppHostOptions(int Managers, int Workers, SwarmExecutor Executor, string? StateDirectory, int Port, bool Restart);
