using System.CommandLine;
using SwarmOrleans.Agent.Executors;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Installation;
using SwarmOrleans.Daemon.Leaving;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon;

/// <summary><c>swarmd leave</c>: a stopped node is one no more. Its tasks are ended, and all that it knows of the cluster is deleted.</summary>
internal static class LeaveCommand
{
    public static Command Create(TextWriter output, Option<string> stateDirectory, Option<ExecutorKind> executor, Option<Uri> engine)
    {
        var force = new Option<bool>("--force", "-f") { Description = "leave even if this node is a manager; this can break quorum, and destroys a single-manager cluster" };
        var command = new Command("leave", "Leave the cluster: stop this node's tasks and delete its state (stop swarmd first)") { stateDirectory, executor, engine, force };
        command.SetAction(async (result, cancellationToken) =>
        {
            try
            {
                var (directory, kind) = (result.GetValue(stateDirectory)!, result.GetValue(executor));
                var ended = await LeaveAsync(directory, result.GetValue(force), kind, result.GetValue(engine)!, cancellationToken);
                await output.WriteLineAsync(ended is null
                    ? "Node left the cluster, which had removed it. It can now join as a new node."
                    : $"Node left the cluster; {ended} of its tasks were stopped, and their volumes were kept. "
                        + "If this machine was a clone, the node is still the original's: do not remove it. "
                        + "Otherwise it is listed as DOWN until you run swarmctl node remove on a manager.");
                if (StateDirectory.ImageDirectoryOf(directory) is var images && Directory.Exists(images))
                {
                    await output.WriteLineAsync($"Image layers were kept for a restore; delete {images} if you do not need them.");
                }

                foreach (var log in StateDirectory.SetAsideLogsOf(directory))
                {
                    await output.WriteLineAsync(
                        $"The Raft log from before its removal was kept, with the swarm's secrets; delete {log} "
                        + "if you do not need it.");
                }

                if (PackagedUnit.StartsAtBootWith(directory))
                {
                    await Console.Error.WriteLineAsync(
                        "Warning: swarmd starts at boot, and without join options creates a new swarm; "
                        + "unless this node joins one now, run: systemctl disable swarmd");
                }

                return 0;
            }
            catch (Exception e) when (OperatorErrors.Includes(e))
            {
                await Console.Error.WriteLineAsync($"swarmd: {e.Message}");
                return 1;
            }
        });
        return command;
    }

    /// <summary>Ends the tasks of a stopped node and deletes its state.</summary>
    /// <returns>How many tasks were ended; null for a removed manager, which has stopped them itself.</returns>
    public static async Task<int?> LeaveAsync(
        string directory, bool force, ExecutorKind kind, Uri engine, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(directory))
        {
            throw new IOException($"{directory}: not a node's state directory");
        }

        using var state = StateDirectory.Open(directory);
        if (!state.HasIdentity)
        {
            throw new IOException($"{state.Path}: this node is not part of a cluster");
        }

        if (state.IsRemoved)
        {
            RemovedManager.SetLogAside(state);
        }
        else if (!force
            && state.LoadNearestIdentity(TimeProvider.System.GetUtcNow()) is { Self.Role: NodeRole.Manager } identity
            && await RoleQuery.IsManagerAsync(state, identity, TimeProvider.System, cancellationToken))
        {
            throw new JoinException(
                $"this node is a manager: start it and demote it first (swarmctl node demote {identity.Self.NodeId}), to preserve quorum; or use --force",
                isFinal: true);
        }

        var ended = await StoppedNode.EndTasksAsync(state, kind, engine, cancellationToken);
        var wasRemoved = state.IsRemoved;
        state.Erase();
        return wasRemoved ? null : ended;
    }
}
