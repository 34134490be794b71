using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Lab.Loopback;

/// <summary>A <c>swarmd</c> that stands by, driven by the stock docker CLI.</summary>
public sealed class StandbyNode : IAsyncDisposable
{
    private readonly string[] _arguments;
    private readonly Watchdog _watchdog;
    private NodeProcess _process;

    private StandbyNode(string name, string[] more)
    {
        Directory = System.IO.Directory.CreateTempSubdirectory($"{name}-").FullName;
        _watchdog = Watchdog.ForProcesses(Directory);
        _arguments = ["-d", Path.Combine(Directory, "state"), "--hostname", name, "--executor", "process", "--standby", "--listen-docker-api", Socket, .. more];
        _process = NodeProcess.Start(BuiltPrograms.Swarmd, _arguments);
    }

    public string Directory { get; }

    public string Socket => $"unix://{Directory}/docker.sock";

    public static async Task<StandbyNode> StartAsync(string name, params string[] more)
    {
        var node = new StandbyNode(name, more);
        await node.UntilAsync("it answers", "_", "info");
        return node;
    }

    public async Task RestartAsync()
    {
        await _process.StopAsync();
        _process.Dispose();
        _process = NodeProcess.Start(BuiltPrograms.Swarmd, _arguments);
    }

    /// <summary>Runs a docker command, which must succeed.</summary>
    public async Task<string> DoAsync(params string[] arguments)
    {
        var result = await TryAsync(arguments);
        if (!result.IsSuccess)
        {
            throw new LabException($"docker {string.Join(' ', arguments)}: {result.StandardError}");
        }

        return result.StandardOutput.Trim();
    }

    public Task<BufferedCommandResult> TryAsync(params string[] arguments) => RunAsync("", [], arguments);

    /// <summary>Runs a docker command with a text that it reads, and with more variables in its environment.</summary>
    public async Task<BufferedCommandResult> RunAsync(
        string input, Dictionary<string, string?> environment, params string[] arguments)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        return await Cli.Wrap("docker").WithArguments(arguments).WithStandardInputPipe(PipeSource.FromString(input))
            .WithEnvironmentVariables(new Dictionary<string, string?>(environment) { ["DOCKER_HOST"] = environment.GetValueOrDefault("DOCKER_HOST", Socket) })
            .WithValidation(CommandResultValidation.None)
            .ExecuteBufferedAsync(timeout.Token);
    }

    /// <summary>Runs a docker command until its output has that text; <c>_</c> for any.</summary>
    public async Task UntilAsync(string what, string text, params string[] arguments)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (await TryAsync(arguments) is var result && (result.ExitCode != 0 || (text != "_" && !result.StandardOutput.Contains(text, StringComparison.Ordinal))))
        {
            if (TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromSeconds(60))
            {
                throw new LabException($"{what}: {result.StandardOutput}{result.StandardError}\n{_process.Log}");
            }

            await Task.Delay(100);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _process.StopAsync();
        _process.Dispose();
        await _watchdog.DisposeAsync();
    }
}
