using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Watching;

/// <summary>Streams changes from this manager's replica (MGR-3). A client that falls behind gets an error and must list again.</summary>
public sealed class Watches(ISwarmStore store)
{
    /// <summary>
    /// Sends the starting version immediately, then one message per matching transaction. Without entries, every
    /// transaction is reported with only its version. Secret data and cluster keys are redacted.
    /// </summary>
    /// <exception cref="UseCaseException">The request is invalid, or the version to resume from is not known any more, or not yet.</exception>
    public async IAsyncEnumerable<WatchMessage> WatchAsync(WatchRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var selectors = request.Entries.Select(e => new WatchSelector(e)).ToList();
        var after = request.ResumeFrom?.Index ?? store.Current.Version;
        if (after > store.Current.Version && after > (await store.ViewAsync(cancellationToken)).Version)
        {
            throw UseCaseException.Invalid($"resume_from: version {after} is in the future");
        }

        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var batches = store.WatchAsync(after, ending.Token).GetAsyncEnumerator(ending.Token);
        var next = MoveAsync(batches);
        try
        {
            if (next.IsFaulted)
            {
                await next;
            }

            yield return new WatchMessage { Version = new ObjectVersion { Index = after } };
            while (await next)
            {
                foreach (var message in Messages(batches.Current, after, selectors, request.IncludeOldObject))
                {
                    yield return message;
                }

                next = MoveAsync(batches);
            }
        }
        finally
        {
            // The feed must not be left while it is asked for more.
            await ending.CancelAsync();
            await Task.WhenAny(next);
        }
    }

    private static async Task<bool> MoveAsync(IAsyncEnumerator<ChangeBatch> batches)
    {
        try
        {
            return await batches.MoveNextAsync();
        }
        catch (CompactedException e)
        {
            throw UseCaseException.Precondition($"changes after version {e.Version} are no longer available: list the objects again and restart the watch");
        }
    }

    private static IEnumerable<WatchMessage> Messages(ChangeBatch batch, ulong after, List<WatchSelector> selectors, bool withOld)
    {
        WatchMessage? message = null;
        foreach (var change in batch.Changes)
        {
            if (change.Version <= after)
            {
                continue;
            }

            if (message is not null && message.Version.Index != change.Version)
            {
                yield return message;
                message = null;
            }

            if (selectors.Count > 0 && !IsWanted(change, selectors))
            {
                continue;
            }

            message ??= new WatchMessage { Version = new ObjectVersion { Index = change.Version } };
            if (selectors.Count > 0)
            {
                message.Events.Add(EventOf(change, withOld));
            }
        }

        if (message is not null)
        {
            yield return message;
        }
    }

    // Nearly all changes are those of tasks, which most clients do not ask for: each is looked at without a closure.
    private static bool IsWanted(in StoreChange change, List<WatchSelector> selectors)
    {
        foreach (var selector in selectors)
        {
            if (selector.Matches(change))
            {
                return true;
            }
        }

        return false;
    }

    private static WatchMessage.Types.Event EventOf(in StoreChange change, bool withOld) => new()
    {
        Action = WatchSelector.ActionOf(change.Action),
        Object = WatchKinds.Show((change.New ?? change.Old)!),
        OldObject = withOld && change is { Action: ChangeAction.Update, Old: { } old } ? WatchKinds.Show(old) : null,
    };
}
