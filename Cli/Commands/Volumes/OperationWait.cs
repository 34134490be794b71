using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Follows a volume operation, with its progress on standard error.</summary>
internal sealed class OperationWait(GlobalOptions globals, ParseResult result)
{
    // Longer than the managers wait for a task that they have placed.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(6);

    private readonly TimeProvider _time = TimeProvider.System;

    /// <summary>Waits, and prints the result.</summary>
    public async Task FinishAsync(VolumeOperation operation, CancellationToken cancellationToken)
    {
        var done = await RunAsync(operation, cancellationToken);
        var drop = done.Volumes.Any(LocalMounts.IsBind)
            ? "forget it with \"swarmctl volume release"
            : "delete it with \"swarmctl volume rm";

        // After a machine has joined again, the name stands for the new node, and the "old" data is the live copy.
        // A removed node has only its ID as a name, and may be that machine too.
        var mayBeTarget = done.SourceNodeName == done.TargetNodeName || done.SourceNodeName == done.SourceNodeId;
        var leftover = done.NodeIds.Count() < 2 || mayBeTarget ? ""
            : $" The old data stays on {done.SourceNodeName}; "
                + $"{drop} {string.Join(' ', done.Volumes)} --node {done.SourceNodeName}\".";
        globals.WriteResult(result, done, $"Completed the {done.Title}.{leftover}");
    }

    /// <exception cref="CommandException">It was rolled back, a user did not start, or the wait was interrupted.</exception>
    public async Task<VolumeOperation> RunAsync(VolumeOperation operation, CancellationToken cancellationToken)
    {
        var wait = new BackgroundWait(globals, result);
        long? starting = null;
        if (operation.Phase != Phase.Done)
        {
            var advice = $"the {operation.Title} continues in the background. "
                + $"Check it with \"swarmctl volume ls --local\", "
                + $"or run \"swarmctl volume cancel {operation.Volumes[0]}\"";
            await wait.RunAsync(HasEndedAsync, advice, cancellationToken);
        }

        return operation.Error.Length > 0 ? throw new CommandException($"the {operation.Title} was rolled back: {operation.Error}{(operation.Note.Length > 0 ? "; " : "")}{operation.Note}")
            : operation.Note.Length > 0 ? throw new CommandException($"the {operation.Title} is complete, but {operation.Note}")
            : operation;

        async Task<bool> HasEndedAsync(CallInvoker manager)
        {
            wait.Show(Describe(operation));
            if (operation.Phase == Phase.Starting
                && _time.GetElapsedTime(starting ??= _time.GetTimestamp()) > StartTimeout)
            {
                operation.Note = $"it is still {operation.Note}; see \"swarmctl task explain\", "
                    + $"or let the task start without its data with \"swarmctl volume cancel {operation.Volumes[0]}\"";
                return true;
            }

            operation = await new LocalVolumeControl.LocalVolumeControlClient(manager).GetVolumeOperationAsync(
                new GetVolumeOperationRequest { Id = operation.Id }, cancellationToken: cancellationToken);
            return operation.Phase == Phase.Done;
        }
    }

    private static string Describe(VolumeOperation operation) => operation switch
    {
        { Error.Length: > 0 } => $"rolling back: {operation.Error}{(operation.Note.Length > 0 ? "; " : "")}{operation.Note}",
        { Phase: Phase.Copying, Note.Length: 0, Type: VolumeOperation.Types.Type.Move } =>
            $"copying {string.Join(", ", operation.Volumes)}: {ByteSize.Format(operation.CopiedBytes)} "
                + $"of about {ByteSize.Format(Math.Max(operation.TotalBytes, operation.CopiedBytes))}",
        _ => operation.Note,
    };
}
