using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Checks the identities of a task's volumes, and raises their generations for its start (VOL-11).</summary>
internal sealed class CopyAdmission(IGuardedEngine engine, GuardSession session)
{
    private readonly StoredGenerations _generations = engine.Generations ?? new();

    /// <summary>Asks the managers.</summary>
    /// <exception cref="TaskException">The engine or the manager does not answer.</exception>
    public async Task<GuardDecision> AdmitAsync(SwarmTask task, bool starts, CancellationToken cancellationToken)
    {
        var volumes = StartGuard.LocalVolumesOf(task);
        return await WithGatesAsync(
            volumes, () => ExchangeIdentitiesAsync(task, volumes, starts, cancellationToken), cancellationToken);
    }

    /// <summary>Admits a restart in place without a manager. Null if a copy is older, which they must judge.</summary>
    /// <exception cref="TaskException">The engine does not answer.</exception>
    public async Task<GuardDecision?> AdmitRestartAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        var written = StartGuard.LocalVolumesOf(task).FindAll(
            volume => task.Spec.Container.Mounts.Any(mount => mount.Source == volume && !mount.Readonly));
        return await WithGatesAsync(written, () => RaiseAsync(written, cancellationToken), cancellationToken);
    }

    private async Task<T> WithGatesAsync<T>(
        List<string> volumes, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        T result = default!;
        await TakeAsync(0);
        return result;

        async Task TakeAsync(int taken)
        {
            if (taken < volumes.Count)
            {
                await engine.IdentityGate.RunAsync(volumes[taken], () => TakeAsync(taken + 1), cancellationToken);
            }
            else
            {
                result = await work();
            }
        }
    }

    // The managers learn of it from the node's next report of its volumes.
    private async Task<GuardDecision?> RaiseAsync(List<string> volumes, CancellationToken cancellationToken)
    {
        var copies = await ObserveAsync(volumes, cancellationToken);

        // Another task may have written the volume since this one's start. Raising an older copy would hide that.
        if (copies.Exists(_generations.IsOlder))
        {
            return null;
        }

        var updates = copies.Where(copy => copy.Identity is not null).Select(copy => new IdentityUpdate
        {
            Volume = copy.Volume,
            Previous = copy.Identity,
            Next = new CopyIdentity(copy.Identity) { Generation = copy.Identity.Generation + 1 },
        });
        return new GuardDecision("", await StoreAsync(updates, cancellationToken));
    }

    // The node stores a generation before the managers do, so that a crash cannot make its copy look older.
    private async Task<GuardDecision> ExchangeIdentitiesAsync(
        SwarmTask task, List<string> volumes, bool starts, CancellationToken cancellationToken)
    {
        var response = await AskAsync(task, volumes, wantsUpdates: starts, cancellationToken);
        var warnings = response.Warnings.ToList();
        if (response.Updates.Count == 0)
        {
            return new GuardDecision(response.WaitReason, warnings);
        }

        var updates = response.Updates.Where(update => volumes.Contains(update.Volume));
        warnings.AddRange(await StoreAsync(updates, cancellationToken));
        response = await AskAsync(task, volumes, wantsUpdates: false, cancellationToken);
        return new GuardDecision(response.WaitReason, warnings);
    }

    // Returns warnings.
    private async Task<List<string>> StoreAsync(
        IEnumerable<IdentityUpdate> updates, CancellationToken cancellationToken)
    {
        var warnings = new List<string>();
        foreach (var update in updates)
        {
            try
            {
                if (await engine.StoreIdentityAsync(update, cancellationToken))
                {
                    _generations.NoteStored(update.Volume, update.Next);
                }
            }
            catch (TaskException e) when (!e.IsTemporary)
            {
                // The task may be the one that frees a full disk.
                warnings.Add(e.Message);
            }
        }

        return warnings;
    }

    private async Task<AdmitTaskResponse> AskAsync(
        SwarmTask task, List<string> volumes, bool wantsUpdates, CancellationToken cancellationToken)
    {
        var request = new AdmitTaskRequest { TaskId = task.Id, WantsUpdates = wantsUpdates };
        request.Copies.AddRange(await ObserveAsync(volumes, cancellationToken));
        request.Sources.Add(await engine.ObserveSourcesAsync(task, cancellationToken));
        await ReportMissedAsync(request, cancellationToken);
        var response = await SendAsync(request, cancellationToken);
        foreach (var name in response.SourcesToCreate.Where(request.Sources.ContainsKey))
        {
            engine.CreateSource(request.Sources[name].Path);
        }

        return response;
    }

    // Managers that were away during a restart in place would accept a copy from before it. So they first get the
    // observation that they have missed, and only once: after that, an operator may accept the older copy.
    private async Task ReportMissedAsync(AdmitTaskRequest request, CancellationToken cancellationToken)
    {
        var missed = new AdmitTaskRequest(request) { WantsUpdates = false };
        foreach (var copy in missed.Copies)
        {
            copy.Identity = _generations.UnreportedFor(copy) ?? copy.Identity;
        }

        if (!missed.Copies.Equals(request.Copies))
        {
            await SendAsync(missed, cancellationToken);
        }
    }

    private async Task<AdmitTaskResponse> SendAsync(AdmitTaskRequest request, CancellationToken cancellationToken)
    {
        var response = await session.AdmitAsync(request, cancellationToken);
        foreach (var copy in request.Copies)
        {
            _generations.NoteReported(copy.Volume, copy.Identity);
        }

        return response;
    }

    private async Task<List<ObservedCopy>> ObserveAsync(List<string> volumes, CancellationToken cancellationToken)
    {
        var copies = new List<ObservedCopy>();
        foreach (var volume in volumes)
        {
            copies.Add(await engine.ObserveAsync(volume, cancellationToken));
        }

        return copies;
    }
}
