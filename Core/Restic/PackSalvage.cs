using static SwarmOrleans.Restic.ResticCommand;

namespace SwarmOrleans.Restic;

/// <summary>
/// Stands in for <c>repair packs</c>, which restic has from 0.17 on. A corrupt pack leaves the index as a whole, so
/// the intact snapshots are first copied to a second repository, and bring their blobs back from there.
/// </summary>
internal sealed class PackSalvage(ResticLauncher launcher, TimeProvider time)
{
    private const long LargerThanAnyPack = 1 << 30;

    private readonly ResticLauncher _salvage = launcher.For($"salvage/{launcher.Name}");

    public async Task RunAsync(IReadOnlyList<string> packs, CancellationToken cancellationToken)
    {
        var copies = new ResticRepository(_salvage, time);
        try
        {
            await copies.Locks.RemoveAsync([], cancellationToken);
        }
        catch (ResticException e) when (e.Error == ResticError.NoRepository)
        {
            await copies.CreateAsync(cancellationToken);
        }

        foreach (var id in (await new ResticRepository(launcher, time).ListAsync(cancellationToken)).Ids)
        {
            await CopyIfIntactAsync(id, cancellationToken);
        }

        // restic would skip a copy that equals its original. These return as incomplete, and are removed as such.
        var tags = $"{SnapshotTags.Ours},salvaged={time.GetUtcNow().ToUnixTimeSeconds()}";
        await _salvage.RunAsync(Transfer("tag", "--quiet", "--set", tags), cancellationToken);
        await DropFromIndexAsync(packs, cancellationToken);
        await launcher.RunAsync(Transfer("copy", "--quiet") with { Source = _salvage.Name }, cancellationToken);
        await copies.ForgetAsync([.. (await copies.ListAsync(cancellationToken)).Ids], cancellationToken);
        await copies.PruneAsync(cancellationToken);
    }

    private async Task CopyIfIntactAsync(string id, CancellationToken cancellationToken)
    {
        var command = Transfer("copy", "--quiet", "--", id) with { Source = launcher.Name };
        await using var process = await _salvage.StartAsync(command, cancellationToken);
        try
        {
            await process.FinishAsync();
        }
        catch (ResticException e) when (e.Error == ResticError.Other && process.Errors.IsAboutData)
        {
            // It is damaged.
        }
    }

    // No command deletes a pack. But restic prefers a cached file, and does not index one without a header. The pack
    // stays on the target until it is pruned.
    private async Task DropFromIndexAsync(IReadOnlyList<string> packs, CancellationToken cancellationToken)
    {
        var config = await launcher.RunAsync(Quick("cat", "config", "--no-lock", "--quiet"), cancellationToken);
        var id = ResticOutput.RepositoryIdOf(config);
        var command = Transfer("rebuild-index", "--quiet", "--read-all-packs") with { FillCache = AddBlankPacks };
        await launcher.RunAsync(command, cancellationToken);

        void AddBlankPacks(string cache)
        {
            foreach (var pack in packs)
            {
                var directory = Directory.CreateDirectory(Path.Combine(cache, id, "data", pack[..2]));
                using var file = File.Create(Path.Combine(directory.FullName, pack));
                file.SetLength(LargerThanAnyPack);
            }
        }
    }
}
