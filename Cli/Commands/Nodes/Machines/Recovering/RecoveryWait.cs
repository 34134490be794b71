using Grpc.Core;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Follows a recovered swarm until it has done what it can, and prints its <c>status</c>.</summary>
internal sealed class RecoveryWait(MachineRun run, SwarmAccess swarm)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(20);

    /// <summary>For how long the swarm waits for other nodes.</summary>
    public string NodeWait { get; init; } = "0s";

    /// <summary>Unlocks managers until the swarm has a leader. Returns why it has none after the timeout.</summary>
    public static Task<string?> ForLeaderAsync(
        MachineRun run, SwarmAccess swarm, List<Machine> managers, string unlockKey, TimeSpan? timeout = null) =>
        run.WaitAsync(timeout ?? Enrollment.StartTimeout, async () =>
        {
            foreach (var manager in managers.Where(_ => unlockKey.Length > 0))
            {
                await manager.AskAsync("unlock", unlockKey);
            }

            await swarm.ClusterAsync();
            return null;
        });

    /// <summary>Waits for as long as restores make progress.</summary>
    /// <returns>0 if the recovery has ended, and the swarm has no problem.</returns>
    public async Task<int> FinishRestoresAsync()
    {
        var client = new BackupControl.BackupControlClient(swarm.Manager);
        var shown = new HashSet<string>();
        var limit = Durations.Parse("--node-wait", NodeWait).ToTimeSpan() + Patience;
        var movedAt = run.Time.GetTimestamp();
        var isOver = false;
        await run.WaitAsync(TimeSpan.MaxValue, async () =>
        {
            try
            {
                var list = await client.ListBackupsAsync(new ListBackupsRequest(), swarm.Options);
                var news = list.Restores.Select(LineOf).Concat(list.Notes).Where(shown.Add).ToList();
                news.ForEach(run.Output.WriteLine);
                var isBusy = list.Restores.Any(row => row.Error.Length == 0 && IsUnderWay(row));
                movedAt = isBusy ? run.Time.GetTimestamp() : movedAt;
                isOver = !list.IsRecovering;
            }
            catch (RpcException) when (run.Time.GetElapsedTime(movedAt) >= limit)
            {
                return null;
            }

            return isOver || run.Time.GetElapsedTime(movedAt) >= limit ? null : "it goes on";
        });
        var status = await FinishAsync(expectsHealth: isOver);
        if (!isOver)
        {
            await run.Output.WriteLineAsync("The recovery has not ended; \"swarmctl backup ls\" says what it awaits.");
        }

        return isOver ? status : 1;
    }

    /// <param name="expectsHealth">False if some service is known to lack its data.</param>
    /// <returns>0 if the swarm has no problem, and none is pending.</returns>
    public async Task<int> FinishAsync(bool expectsHealth)
    {
        var client = new Problems.ProblemsClient(swarm.Manager);
        ListProblemsResponse? response = null;
        var obstacle = await run.WaitAsync(expectsHealth ? Patience : SettleTime, async () =>
        {
            response = await client.ListProblemsAsync(new ListProblemsRequest(), swarm.Options);
            var isStarting = response.Pending.Count > 0 || response.Summary is { IsStale: true };
            if (isStarting || response.Summary?.RunningTasks < response.Summary?.DesiredTasks)
            {
                run.ShowProgress("waiting until the services are ready");
                return "some services are not ready";
            }

            return null;
        });
        if (response is null)
        {
            throw new CommandException($"status has failed: {obstacle}");
        }

        // A problem outlasts its cause by a moment.
        await run.WaitAsync(obstacle is null ? SettleTime : TimeSpan.Zero, async () =>
        {
            response = await client.ListProblemsAsync(new ListProblemsRequest(), swarm.Options);
            return StatusReport.ExitStatusOf(response) == 0 ? null : "it has problems";
        });
        await run.Output.WriteLineAsync();
        StatusReport.Write(response, int.MaxValue, run.Time.GetUtcNow(), run.Output);
        await run.Output.WriteLineAsync();
        return obstacle is null ? StatusReport.ExitStatusOf(response) : 1;
    }

    private static bool IsUnderWay(VolumeRestore row) =>
        row.Stage is Stage.Downloading or Stage.Installing or Stage.Loading;

    private static string LineOf(VolumeRestore row) => row switch
    {
        { Error.Length: > 0 } => $"{row.Volume}: {row.Error}",
        { Stage: Stage.Done, Snapshot: not null, Note: "" } => $"{row.Volume}: restored",
        { Stage: Stage.Done or Stage.Waiting, Note.Length: > 0 } => $"{row.Volume}: {row.Note}",
        _ => $"{row.Volume}: {row.Stage.ToString().ToLowerInvariant()}",
    };
}
