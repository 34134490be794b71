using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Stacks;

/// <summary>Removes stacks with all that belongs to them. Volumes stay on their nodes.</summary>
public sealed class StackRemovals(ISwarmStore store)
{
    /// <summary>
    /// Removes the services in one transaction; their tasks stop from then on. Then secrets, configs and networks go, those left out that services of others use:
    /// each of them says why it stays.
    /// </summary>
    /// <exception cref="UseCaseException">There is no such stack.</exception>
    public async Task<RemoveStackResponse> RemoveAsync(string name, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(name))
        {
            throw UseCaseException.Invalid("name: a stack name is required");
        }

        var changes = new List<StackChange>();
        var warnings = new List<string>();
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view =>
            {
                var services = view.All<Service>().Where(s => !s.PendingDelete && StackLabels.BelongsTo(name, s.Spec.Annotations)).OrderBy(DisplayNames.Of, StringComparer.Ordinal).ToList();
                changes = [.. services.Select(s => Removal(s))];
                var proposal = new Proposal(view, ChangeIntent.Remove, services.ConvertAll(ProposedService.Removal))
                {
                    Deployment = new DeployStackRequest { Name = name, Prune = true },
                };
                var admitted = ServiceAdmission.Admit(proposal);
                warnings = admitted.Warnings;
                var transaction = ReleaseHistory.Remove(admitted.Transaction, view.ReleasesOf(name));
                foreach (var task in OneOffReferences.OfStack(view, name))
                {
                    transaction.Update(new SwarmTask(task) { DesiredState = TaskState.Remove });
                    changes.Add(Removal(task));
                }

                return transaction;
            },
            cancellationToken);

        var view = store.Current;
        var others = view.All<Secret>().Where(s => StackLabels.BelongsTo(name, s.Spec.Annotations)).Cast<IStoreObject>()
            .Concat(view.All<Config>().Where(c => StackLabels.BelongsTo(name, c.Spec.Annotations)))
            .Concat(view.All<Network>().Where(n => !n.PendingDelete && StackLabels.BelongsTo(name, n.Spec.Annotations))).ToList();
        foreach (var item in others)
        {
            changes.Add(await RemoveAsync(item, cancellationToken));
        }

        if (changes.Count == 0)
        {
            throw UseCaseException.NotFound("stack", name);
        }

        return new RemoveStackResponse { Changes = { changes }, Warnings = { warnings } };
    }

    /// <summary>Lets the stack's removed services start on other data than they had (VOL-31).</summary>
    public async Task ForgetDataAsync(ForgetDataRequest request, CancellationToken cancellationToken)
    {
        var first = await store.ViewAsync(cancellationToken);
        if (!RemovedServices.Forget(first, request.Name, request.Services).IsEmpty)
        {
            await store.DecideAsync(
                first, view => RemovedServices.Forget(view, request.Name, request.Services), cancellationToken);
        }
    }

    private async Task<StackChange> RemoveAsync(IStoreObject item, CancellationToken cancellationToken)
    {
        var change = Removal(item);
        try
        {
            await store.DecideAsync(
                store.Current,
                view => item switch
                {
                    Secret => Secrets.Secrets.Removal(view, item.Id),
                    Config => Configs.Removal(view, item.Id),
                    _ => Networks.Networks.Removal(view, item.Id),
                },
                cancellationToken);
        }
        catch (UseCaseException e) when (e.Error != UseCaseError.Unavailable)
        {
            (change.Action, change.Reason) = (StackChange.Types.Action.Keep, e.Message);
        }

        return change;
    }

    private static StackChange Removal(IStoreObject item) => new()
    {
        Action = StackChange.Types.Action.Remove,
        Kind = item is SwarmTask ? "one-off task" : item.Kind.ToString().ToLowerInvariant(),
        Name = DisplayNames.Of(item),
        Id = item.Id,
    };
}
