using System.CommandLine;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Daemon.Installation;
using SwarmOrleans.Daemon.Joining;
using SwarmOrleans.Restic;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary><c>swarmd recover</c>: makes this machine the first manager of a cluster that was lost.</summary>
internal static class RecoverCommand
{
    public static Command Create(TextWriter output, Option<string> stateDirectory, TimeProvider time)
    {
        var flags = new RecoverFlags(stateDirectory);
        var command = new Command("recover", "Recover a cluster from its off-site backups, and start the service");
        flags.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            try
            {
                var startsService = result.GetResult(stateDirectory) is not { Implicit: false };
                var options = flags.Read(result, time.GetUtcNow());
                await CheckTimeAsync(options, time.GetUtcNow());
                await RunAsync(options, startsService, output, time, cancellationToken);
                return 0;
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                await Console.Error.WriteLineAsync("swarmd: interrupted; run the same command again to resume");
                return 1;
            }
            catch (Exception e) when (OperatorErrors.Includes(e) || e is InvalidValueException)
            {
                await Console.Error.WriteLineAsync($"swarmd: {e.Message}");
                return 1;
            }
        });
        return command;
    }

    private static async Task CheckTimeAsync(RecoverOptions options, DateTimeOffset now)
    {
        if (RestoreWish.FutureOf(options.Before, now) is not { } future)
        {
            return;
        }

        if (!Console.IsInputRedirected)
        {
            throw new FormatException($"{future}; check its time zone");
        }

        await Console.Error.WriteLineAsync($"Warning: {future}, so the newest data is restored");
    }

    private static async Task RunAsync(
        RecoverOptions options,
        bool startsService,
        TextWriter output,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (options.IsDryRun)
        {
            await new RecoveryPreview(options, new ResticRepositories(time), time)
                .WriteAsync(output, options.PrintsFields, cancellationToken);
            return;
        }

        var directory = options.StateDirectory;
        if (startsService)
        {
            PackagedUnit.RequireStateDirectory(directory);
        }

        var staging = new RecoveryStaging(options, new ResticRepositories(time), output, time);
        var recovery = await staging.RunAsync(cancellationToken);
        try
        {
            if (startsService)
            {
                await JoinCommand.StartServiceAsync("the cluster is restored", "run swarmd", cancellationToken);
            }

            if (startsService && recovery.UnlockKey is null)
            {
                await JoinCommand.WaitUntilConnectedAsync(directory, staging.FindIdentity()!, time, cancellationToken);

                // The service's own flags may name another address.
                var managers = RemoteManagers.Load(StateDirectory.ManagersFileOf(directory));
                var own = managers.FirstOrDefault(manager => manager.NodeId == recovery.NodeId).Address;
                recovery = recovery with { Address = own ?? recovery.Address };
            }
        }
        finally
        {
            // An operator who has to start swarmd by hand needs it too.
            Action<TextWriter, RecoveryMarker> write =
                options.PrintsFields ? RecoverySummary.WriteFields : RecoverySummary.Write;
            write(output, recovery);
        }

        if (!startsService)
        {
            await output.WriteLineAsync($"Start the manager with: swarmd --state-dir {directory}");
        }

        RecoveryMarker.Delete(directory);
    }
}
