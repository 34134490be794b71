using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Use cases of grants and ownership.</summary>
public sealed class GrantCatalog(ISwarmStore store)
{
    private const int MaxStacksPerCredential = 50;
    private const int MaxEntriesPerStack = 500;

    /// <summary>The stacks that have grants or own volumes, by name.</summary>
    public async Task<IEnumerable<StackGrants>> ListAsync(CancellationToken cancellationToken) =>
        ((await store.ViewAsync(cancellationToken)).Cluster?.StackGrants ?? []).OrderBy(g => g.Stack, StringComparer.Ordinal);

    /// <summary>Adds grants. The objects that they name need not exist yet.</summary>
    public Task<StackGrants> AddAsync(string stack, IReadOnlyList<Grant> added, CancellationToken cancellationToken)
    {
        added.ToList().ForEach(GrantRules.Validate);
        return ChangeAsync(stack, (_, grants) => grants.Grants.AddRange([.. added.Except(grants.Grants)]), cancellationToken);
    }

    /// <summary>Removes grants, and the ownership of the volumes among them.</summary>
    public Task<StackGrants> RemoveAsync(string stack, IReadOnlyList<Grant> removed, CancellationToken cancellationToken) => ChangeAsync(
        stack,
        (_, grants) =>
        {
            foreach (var grant in removed.Distinct())
            {
                var wasOwned = grant.Kind == GrantKind.Volume && grants.OwnedVolumes.Remove(grant.Value);
                if (!grants.Grants.Remove(grant) && !wasOwned)
                {
                    throw new UseCaseException(UseCaseError.NotFound, $"stack {stack} has no grant for {grant.Kind.Word()} {grant.Value}");
                }
            }
        },
        cancellationToken);

    /// <summary>Makes the stack the owner of the unowned objects that have its label, and of the plain volumes that they declare.</summary>
    /// <returns>The objects that have a new owner.</returns>
    public async Task<IReadOnlyList<string>> AdoptAsync(string stack, CancellationToken cancellationToken)
    {
        if (StackPatterns.IsPattern(stack))
        {
            throw UseCaseException.Invalid("stack: a pattern owns nothing; name one stack");
        }

        var view = await store.ViewAsync(cancellationToken);
        var labelled = view.LabelledWith(stack).ToList() is { Count: > 0 } found ? found : throw UseCaseException.NotFound("stack", stack);
        labelled.AddRange([.. GeneratedSecretsOf(view, stack, labelled.OfType<Service>())]);
        var declared = labelled.OfType<Service>().SelectMany(s => s.Spec.Task.Container?.Mounts ?? []).Where(m => IsPlainVolumeOf(stack, m)).Select(m => m.Source);
        List<string> volumes = [];
        await ChangeAsync(
            stack,
            (now, grants) => grants.OwnedVolumes.AddRange(volumes = [.. declared.Where(v => VolumeOwnership.OwnerOf(now, v) is null && !now.GrantsOf(stack).Cover(GrantKind.Volume, v)).Distinct()]),
            cancellationToken);

        // One at a time, because a stack's secrets can exceed the size of a transaction.
        var unowned = labelled.FindAll(item => view.OwnerOf(item).Length == 0);
        foreach (var item in unowned)
        {
            await store.DecideAsync(store.Current, now => Adoption(now.Find(item.Kind, item.Id), stack), cancellationToken);
        }

        return [.. unowned.Select(item => item.KindAndName()).Concat(volumes.Select(v => $"volume {v}")).Order(StringComparer.Ordinal)];
    }

    /// <summary>Checks the stacks of a new credential or grant.</summary>
    internal static void ValidateStacks(params IReadOnlyList<string> stacks)
    {
        if (stacks.Count is 0 or > MaxStacksPerCredential || !stacks.All(StackPatterns.IsValid))
        {
            throw UseCaseException.Invalid(
                $"stacks: must be 1 to {MaxStacksPerCredential} names of up to 64 letters, digits, '-', '_' and '.', "
                + "or patterns that end in '-*'");
        }
    }

    internal async Task<StackGrants> ChangeAsync(string stack, Action<StoreView, StackGrants> change, CancellationToken cancellationToken)
    {
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view =>
            {
                ValidateStacks(stack);
                var (cluster, grants) = (view.Cluster?.Clone() ?? throw UseCaseException.NotFound("cluster", "default"), view.EntryOf(stack).Clone());
                cluster.StackGrants.Remove(grants);
                change(view, grants);
                cluster.StackGrants.AddRange((grants.Grants.Count + grants.OwnedVolumes.Count) switch
                {
                    0 => [],
                    <= MaxEntriesPerStack => [grants],
                    _ => throw UseCaseException.Precondition($"stack {stack} has reached the limit of {MaxEntriesPerStack} grants and volumes; see \"swarmctl grant rm\""),
                });
                return new StoreTransaction().Update(cluster);
            },
            cancellationToken);
        return store.Current.EntryOf(stack);
    }

    // aspire deploy of 0.3.0 has created them without a label.
    private static IEnumerable<Secret> GeneratedSecretsOf(StoreView view, string stack, IEnumerable<Service> services)
    {
        return services.Where(service => service.Spec.Task.Container?.SecretEnv.Count > 0)
            .SelectMany(service => service.Spec.Task.Container.Secrets, (_, secret) => secret.SecretId)
            .Distinct()
            .Where(id => view.Services.ReferencingSecret(id).All(s => StackLabels.BelongsTo(stack, s.Spec.Annotations)))
            .Select(view.Find<Secret>)
            .OfType<Secret>()
            .Where(secret => secret.Spec.Annotations.Labels.Count == 0)
            .Where(secret => secret.Spec.Annotations.Name.StartsWith($"{stack}_", StringComparison.Ordinal));
    }

    private static bool IsPlainVolumeOf(string stack, Mount mount) => mount is { Type: Mount.Types.Type.Volume, VolumeOptions: { DriverConfig: null or { Name: "" or "local", Options.Count: 0 } } options }
        && LocalMounts.IsVolumeName(mount.Source) && options.Labels.TryGetValue(StackLabels.Stack, out var label) && label == stack;

    private static StoreTransaction Adoption(IStoreObject? stored, string stack)
    {
        if (stored is null)
        {
            return new StoreTransaction();
        }

        var copy = (IStoreObject)stored.Descriptor.Parser.ParseFrom(stored.ToByteString());
        Ownership.Assign(copy, stack);
        return new StoreTransaction().Update(copy);
    }
}
