using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Gives a stream the first node that proves to have the image, room and access to the target.</summary>
internal sealed class ReceiverChoice(
    TargetRepositories repositories, WalArchive archive, IWalAgents agents, IIdSource ids, TimeProvider time)
{
    /// <summary>If no node does, an open chain stays where it is.</summary>
    /// <exception cref="UseCaseException">The stream has no receiver.</exception>
    public async Task RunAsync(WalRow row, SwarmTask task, CancellationToken cancellationToken)
    {
        var errors = new List<string>();
        string? chosenId = null;
        foreach (var (node, obstacle) in WalReceivers.CandidatesOf(row.View, row.Value, task))
        {
            var isLastResort = node.Id == task.NodeId && node.Id == row.Value.OpenChain()?.NodeId;
            var error = isLastResort ? null : obstacle ?? await TryAsync(row, task, node.Id, cancellationToken);
            if (error is null)
            {
                chosenId = node.Id;
                break;
            }

            errors.Add($"{node.DisplayName()} {error}");
        }

        var id = ids.NewId();
        await row.ChangeAsync(Assign, cancellationToken);
        if (row.Value.OpenChain() is null)
        {
            throw UseCaseException.Precondition($"no node can receive it: {string.Join("; ", errors)}");
        }

        void Assign(WalStream next)
        {
            next.CandidateNodeId = "";
            next.ReceiverError = string.Join("; ", errors);
            if (chosenId is not null)
            {
                WalChains.Assign(row.View, next, chosenId, id, time.GetUtcNow());
            }
        }
    }

    // Null if the node can receive.
    private async Task<string?> TryAsync(WalRow row, SwarmTask task, string nodeId, CancellationToken cancellationToken)
    {
        await row.ChangeAsync(next => next.CandidateNodeId = nodeId, cancellationToken);
        var stream = row.Value;
        var target = BackupWrites.TargetIn(row.View);
        var command = new WalCommand
        {
            Verb = WalCommand.Types.Verb.Prepare,
            TaskId = task.Id,
            Server = stream.Server,
            Image = WalCommands.ImageOf(row.View, stream.Service, stream.Server),
        };
        try
        {
            await archive.AddAccessAsync(command, target, stream, cancellationToken);

            // A repository with a range exists, and its turn may be taken by a long upload.
            if (stream.Ranges.Count == 0)
            {
                var name = stream.Repository();
                await repositories.Turns.RunAsync(
                    name,
                    () => repositories.PrepareAsync(target, name, command.Item.Password, cancellationToken),
                    cancellationToken);
            }

            await agents.RunAsync(nodeId, command, cancellationToken);
            return null;
        }
        catch (Exception e) when (BackupOutcome.IsExpected(e))
        {
            return $"has failed: {e.Message}";
        }
    }
}
