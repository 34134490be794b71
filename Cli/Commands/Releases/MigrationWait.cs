using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary>Holds a deployment back until the migrations that it would interrupt have ended (REL-13).</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="project">The project's name.</param>
internal sealed class MigrationWait(GlobalOptions globals, ParseResult result, string project)
{
    private static readonly TimeSpan DefaultLimit = TimeSpan.FromMinutes(5);

    private readonly long _began = TimeProvider.System.GetTimestamp();

    /// <summary>How long it waits; null for the default, and zero for no limit.</summary>
    public TimeSpan? Limit { get; init; }

    /// <summary>Sends the deployment again whenever a migration has ended for which the managers refused it.</summary>
    /// <exception cref="CommandException">A migration still runs at the limit.</exception>
    public async Task<DeployStackResponse> RetryAsync(
        Func<Task<DeployStackResponse>> sendAsync, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await sendAsync();
            }
            catch (RpcException e) when (ErrorInfo.Of(e) is { Reason: ErrorReason.MigrationRunning } refusal)
            {
                var states = await StackState.ReadAsync(globals.Connect(result), project, cancellationToken);
                await WaitAsync([.. states.Where(state => state.Name == refusal.Argument)], cancellationToken);
            }
        }
    }

    private static bool IsOnFirstAttempt(ServiceState state) => RunningMigrations.IsOnFirstAttempt(state.Assessment);

    private static CommandException Refusal(ServiceState state, TimeSpan limit)
    {
        var verb = Revivals.IsJob(state.Service.Spec) ? "rm" : "stop";
        return new CommandException(
            $"nothing was deployed: the migration {state.Name} still runs after {(long)limit.TotalSeconds} s; "
            + $"deploy again when it has ended, or interrupt it with \"swarmctl service {verb} {state.Name}\"");
    }

    private async Task WaitAsync(List<ServiceState> running, CancellationToken cancellationToken)
    {
        foreach (var state in running)
        {
            await globals.Error.WriteLineAsync($"Waiting for the running migration {state.Name} to end");
        }

        var time = TimeProvider.System;
        var limit = Limit ?? DefaultLimit;
        while (running.Count > 0)
        {
            if (limit > TimeSpan.Zero && time.GetElapsedTime(_began) > limit)
            {
                throw Refusal(running[0], limit);
            }

            var pause = new PollInterval(time);
            var ids = running.ConvertAll(state => state.Service.Id);
            var states = await StackState.ReadByIdAsync(globals.Connect(result), ids, cancellationToken);
            running = [.. states.Where(IsOnFirstAttempt)];
            if (running.Count > 0)
            {
                await pause.WaitAsync(cancellationToken);
            }
        }
    }
}
