using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Monitoring;

/// <summary>Keeps <c>status</c> from waiting for a manager that is frozen or out of reach.</summary>
internal static class StatusDeadline
{
    // With the start of the program, that is less than ten seconds.
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(7);

    /// <exception cref="CommandException">The time is up.</exception>
    public static async Task<T> WaitAsync<T>(Task<T> answer, GlobalOptions globals, CancellationToken cancellationToken)
    {
        if (await answer.WithinAsync(Limit, TimeProvider.System, cancellationToken))
        {
            return await answer;
        }

        var silence = $"has not answered within {Limit.TotalSeconds:0} s, so the swarm's health is unknown";
        if (globals.Manager.ConnectedContext is not { } context)
        {
            throw new CommandException($"this manager {silence}; check its swarmd and its log, or ask another manager");
        }

        var message = $"context {context.Name} ({string.Join(", ", context.Endpoints)}) {silence}";
        if (!context.IsSsh || !globals.Terminal.HasError)
        {
            throw new CommandException($"{message}; check the connection, and swarmd there\n{SilentManagers.WayOut}");
        }

        await globals.Error.WriteLineAsync($"Warning: {message}; still waiting, in case ssh asks for input");
        return await answer;
    }
}
