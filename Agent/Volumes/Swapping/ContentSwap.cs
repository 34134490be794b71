using SwarmOrleans.Contracts;
using Verb = SwarmOrleans.Contracts.RestoreCommand.Types.Verb;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Swaps a restore's two contents. The inodes tell which is in place, so a command can be repeated after a crash at
/// any point, and only <see cref="FinishAsync"/> deletes either (BAK-6).
/// </summary>
internal sealed class ContentSwap(ISwapPlace place, RestoreCommand command)
{
    /// <summary>Whether the content to restore is complete.</summary>
    public bool IsStaged => place.Journal?.OperationId == command.OperationId;

    /// <summary>A later command has overtaken this one, the restore has ended, or an undo has taken over.</summary>
    public bool IsOutdated => place.Journal is { } journal
        && (journal.Sequence > command.Sequence
            || (!IsStaged && command.Verb != Verb.Reuse)
            || (IsStaged && journal.IsFinished && command.Verb != Verb.Finish));

    public RestoreContent Content
    {
        get
        {
            if (place.Journal is not { } journal || !IsStaged)
            {
                return RestoreContent.Unknown;
            }

            // A task may replace a bound file, but nothing touches what is set aside.
            if (place.AsideInode is { } aside)
            {
                return aside == journal.RestoredInode ? RestoreContent.Former : RestoreContent.Restored;
            }

            return place.ContentInode == journal.RestoredInode ? RestoreContent.Restored : RestoreContent.Unknown;
        }
    }

    private bool IsAsideNeeded => place.HasAsideData || command.KeepsEmpty;

    /// <summary>Makes what is beside the volume the content to restore.</summary>
    public void Stage(DumpLayout? layout = null, string warning = "", WalFork? fork = null) => place.Journal = new()
    {
        OperationId = command.OperationId,
        Sequence = command.Sequence,
        RestoredInode = place.AsideInode ?? throw Deleted(),
        IsNew = place.ContentInode is null,
        Layout = layout,
        Warning = warning,
        Fork = fork,
    };

    /// <summary>Carries out the part of a command that concerns the two contents, and says which is in place.</summary>
    public async Task<RestoreReply> RunAsync(CancellationToken cancellationToken)
    {
        switch (command.Verb)
        {
            case Verb.Discard:
                await place.RemoveAsideAsync(cancellationToken);
                break;
            case var _ when IsOutdated:
                return new RestoreReply(Reply()) { IsOutdated = true };
            case Verb.Reuse when !IsStaged:
                Stage();
                break;
            case Verb.Install:
                await InstallAsync(cancellationToken);
                break;
            case Verb.Revert:
                await RevertAsync(cancellationToken);
                break;
            case Verb.Finish:
                return await FinishAsync(cancellationToken);
        }

        return Reply();
    }

    private async Task InstallAsync(CancellationToken cancellationToken)
    {
        if (Content == RestoreContent.Unknown)
        {
            throw Deleted();
        }

        if (Content == RestoreContent.Former)
        {
            await place.RequireReplaceableAsync(cancellationToken);
            await place.RequireUnusedAsync(cancellationToken);
            await place.ExchangeAsync(cancellationToken);
        }
        else if (place.Journal!.Sequence < command.Sequence && (command.LoadsDump || place.Journal.Layout is not null))
        {
            // It has what an interrupted load has left.
            await place.RequireUnusedAsync(cancellationToken);
            await place.RemoveLoadedAsync(cancellationToken);
        }

        if (command.Identity is { } identity && place.Identity?.Id != identity.Id)
        {
            place.Identity = identity;
        }

        Fence();
    }

    private async Task RevertAsync(CancellationToken cancellationToken)
    {
        if (Content == RestoreContent.Restored)
        {
            await place.RequireUnusedAsync(cancellationToken);
            if (command.LoadsDump)
            {
                // The load may have filled the disk.
                await place.ClearAsync(cancellationToken);
            }

            await place.ExchangeAsync(cancellationToken);
        }

        if (Content == RestoreContent.Former && place.Identity?.Id == command.OperationId)
        {
            place.Identity = command.Identity;
        }

        if (Content == RestoreContent.Former && place.Journal!.IsNew)
        {
            await place.RemoveIfEmptyAsync(cancellationToken);
        }

        Fence();
    }

    private async Task<RestoreReply> FinishAsync(CancellationToken cancellationToken)
    {
        var reply = Reply();
        var isUnwanted = command.KeepsOnly != RestoreContent.Unknown
            && (command.KeepsOnly == reply.Content || reply.Content == RestoreContent.Unknown);
        if (isUnwanted || !IsAsideNeeded)
        {
            await place.RemoveAsideAsync(cancellationToken);
            reply.AsidePath = "";
        }

        if (place.Journal is { } journal)
        {
            place.Journal = new SwapJournal(journal) { Sequence = command.Sequence, IsFinished = true };
        }

        return reply;
    }

    private void Fence()
    {
        if (place.Journal is { } journal && journal.Sequence < command.Sequence)
        {
            place.Journal = new SwapJournal(journal) { Sequence = command.Sequence };
        }
    }

    private RestoreReply Reply() => new()
    {
        Content = Content,
        Identity = place.Identity,
        AsidePath = IsStaged && IsAsideNeeded ? place.Aside : "",
        Warning = IsStaged ? place.Journal!.Warning : "",
        Fork = IsStaged ? place.Journal!.Fork : null,
    };

    private NodeStreamException Deleted() => new($"{place.Aside} has been deleted");
}
