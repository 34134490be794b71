using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>Runs <c>swarmctl</c> against an environment's swarm, and logs its progress.</summary>
internal sealed class SwarmctlProcess(SwarmEnvironmentResource environment, ILogger logger, CancellationToken cancellationToken)
{
    private const int ErrorLines = 40;
    private const int PlanHasChanges = 2;

    private static readonly JsonParser Json = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>All services, secrets or nodes that the user may see.</summary>
    public async Task<List<T>> ListAsync<T>(string kind)
        where T : IMessage, new()
    {
        var lines = await RunAsync([kind, "ls", "--output", "json"]);
        return [.. lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Json.Parse<T>)];
    }

    /// <summary>Returns the standard output. Values travel in variables or on standard input, never in arguments.</summary>
    /// <exception cref="DistributedApplicationException">It has failed.</exception>
    public async Task<string> RunAsync(string[] arguments, IReadOnlyDictionary<string, string>? variables = null, string input = "")
    {
        var start = new ProcessStartInfo(environment.Swarmctl, [.. environment.Context is { } context ? [$"--context={context}"] : (string[])[], .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            Environment = { ["DOTNET_ROOT"] = SwarmPrograms.DotnetRoot },
        };
        variables?.ToList().ForEach(variable => start.Environment[variable.Key] = variable.Value);
        if (environment.Context is not null)
        {
            // It would take precedence, and select another swarm.
            start.Environment.Remove("SWARM_SOCKET");
        }

        using var process = Start(start);
        using var stop = cancellationToken.Register(() => process.Kill(entireProcessTree: true));
        var output = ReadAsync(process.StandardOutput, isShown: arguments[0] == "compose");
        var errors = new Queue<string>();
        await process.StandardInput.WriteAsync(input);
        process.StandardInput.Close();
        while (await process.StandardError.ReadLineAsync(cancellationToken) is { } line)
        {
            logger.Log(line.StartsWith("Warning:", StringComparison.Ordinal) ? LogLevel.Warning : LogLevel.Information, "{Line}", line);
            errors.Enqueue(line);
            _ = errors.Count > ErrorLines && errors.TryDequeue(out _);
        }

        await process.WaitForExitAsync(cancellationToken);
        var text = await output;
        if (process.ExitCode == 0 || (process.ExitCode == PlanHasChanges && arguments.Contains("--dry-run")))
        {
            return text;
        }

        throw new DistributedApplicationException(
            $"swarmctl {string.Join(' ', arguments.Take(2))} has failed:\n{string.Join('\n', errors)}");
    }

    private async Task<string> ReadAsync(StreamReader output, bool isShown)
    {
        var text = new StringBuilder();
        while (await output.ReadLineAsync(cancellationToken) is { } line)
        {
            text.Append(line).Append('\n');
            if (isShown)
            {
                logger.LogInformation("{Line}", line);
            }
        }

        return text.ToString();
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new DistributedApplicationException($"cannot run {start.FileName}: {e.Message}; install it as a .NET tool", e);
        }
    }
}
