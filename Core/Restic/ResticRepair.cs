using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Restic;

/// <summary>Finds damage, and takes it out of the index: restic never uploads a blob that its index lists.</summary>
internal sealed class ResticRepair(ResticLauncher launcher, TimeProvider time)
{
    // restic saves a copy of each in its working directory.
    private const int PacksPerRepair = 8;

    public Task<CheckResult> CheckAsync(DataSubset data, CancellationToken cancellationToken)
    {
        // The check of the structure precedes every backup, which a reader's lock must not fail.
        var scope = data == DataSubset.None ? "--no-lock" : $"--read-data-subset={data.Part}/{data.Parts}";
        return launcher.RunAsync(Transfer("check", "--quiet", scope), FinishAsync, cancellationToken);

        static async Task<CheckResult> FinishAsync(ResticProcess process)
        {
            try
            {
                await process.FinishAsync();
                return CheckResult.Clean;
            }
            catch (ResticException e) when (e.Error == ResticError.Other && process.Errors.Findings is { } findings)
            {
                return findings;
            }
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var canRepairPacks = (await ResticProgram.FindAsync(cancellationToken)).CanRepairPacks;
        var rebuild = canRepairPacks ? Transfer("repair", "index", "--quiet") : Transfer("rebuild-index", "--quiet");
        await launcher.RunAsync(rebuild, cancellationToken);
        var corrupt = (await CheckAsync(DataSubset.All, cancellationToken)).FaultyPacks;
        if (corrupt.Count == 0)
        {
            return;
        }

        if (canRepairPacks)
        {
            await RepairPacksAsync(corrupt, cancellationToken);
        }
        else
        {
            await new PackSalvage(launcher, time).RunAsync(corrupt, cancellationToken);
        }

        if ((await CheckAsync(DataSubset.All, cancellationToken)).FaultyPacks is [var pack, ..])
        {
            throw new ResticException(
                ResticError.Other, $"restic cannot repair {launcher.Name}/data/{pack[..2]}/{pack}; delete that file");
        }
    }

    public async Task<IReadOnlyList<string>> FindDamagedAsync(
        IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken)
    {
        if (snapshotIds.Count == 0 || await AreIndexedAsync(snapshotIds, cancellationToken))
        {
            return [];
        }

        var damaged = new List<string>();
        foreach (var id in snapshotIds)
        {
            if (snapshotIds.Count == 1 || !await AreIndexedAsync([id], cancellationToken))
            {
                damaged.Add(id);
            }
        }

        return damaged;
    }

    // Adding up their sizes looks up each of their blobs.
    private async Task<bool> AreIndexedAsync(IReadOnlyList<string> snapshotIds, CancellationToken cancellationToken)
    {
        var command = Transfer(["stats", "--no-lock", "--quiet", "--mode=raw-data", "--", .. snapshotIds]);
        await using var process = await launcher.StartAsync(command, cancellationToken);
        try
        {
            await process.FinishAsync();
            return true;
        }
        catch (ResticException e) when (e.Error == ResticError.Other && process.Errors.IsAboutData)
        {
            return false;
        }
    }

    private async Task RequireReadableAsync(string pack, CancellationToken cancellationToken)
    {
        var command = Transfer("cat", "pack", "--no-lock", pack);
        await using var process = await launcher.StartAsync(command, cancellationToken);
        try
        {
            await process.Input.DisposeAsync();
            await process.Output.CopyToAsync(Stream.Null, cancellationToken);
            await process.EnsureSuccessAsync();
        }
        catch (ResticException e) when (e.Error == ResticError.Other && process.Errors.IsAboutData)
        {
            // The target has answered, and the damage is what the repair is for.
        }
    }

    private async Task RepairPacksAsync(IReadOnlyList<string> corrupt, CancellationToken cancellationToken)
    {
        foreach (var packs in corrupt.Chunk(PacksPerRepair))
        {
            // restic 0.20 removes a pack that it cannot download, with the intact blobs in it.
            foreach (var pack in packs)
            {
                await RequireReadableAsync(pack, cancellationToken);
            }

            using var copies = CacheDirectory.Create(time);
            var command = Transfer(["repair", "packs", "--quiet", .. packs]);
            await launcher.RunAsync(command with { WorkingDirectory = copies.FullName }, cancellationToken);
        }
    }
}
