using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Finds the package of the build that the managers run, for a new machine.</summary>
internal sealed class SwarmPackage(MachineRun run, Inventory inventory, List<Node> nodes)
{
    private readonly string _running =
        nodes.MaxBy(node => node.ManagerStatus?.Leader)?.Description?.SwarmdVersion ?? "";

    /// <summary>Among the given files; without any, at the context's last source, or else on a manager.</summary>
    public async Task<List<Package>> FindAsync(Machine machine, PackageSource? given)
    {
        if (given is null)
        {
            return [await RememberedAsync(machine) ?? await DownloadAsync(machine)];
        }

        var all = await Package.DescribeAsync(await given.GetFilesAsync([machine]), machine);
        var matching = all.FindAll(package => package.Build.IsReportedAs(_running));
        if (matching.Count > 0)
        {
            return Package.NewestOf(matching);
        }

        var newest = Package.NewestOf(all);
        if (newest[0].Build.IsOlderThan(new Build(_running)))
        {
            throw new CommandException($"--package: {newest[0].Build} is older than the leader's {_running}");
        }

        machine.Say($"Warning: the package is {newest[0].Build}, and the leader runs {_running}");
        return newest;
    }

    private async Task<Package?> RememberedAsync(Machine machine)
    {
        try
        {
            var source = await PackageSource.OpenAsync(run, inventory.PackagePath);
            var packages = await Package.DescribeAsync(await source.GetFilesAsync([machine]), machine);
            return Package.For(machine.Facts, packages.FindAll(package => package.Build.IsReportedAs(_running)));
        }
        catch (CommandException e)
        {
            // Otherwise the user has never given a path here, or has deleted the files.
            if (inventory.PackagePath.StartsWith("https://", StringComparison.Ordinal))
            {
                machine.Say($"Warning: the last {e.Message}");
            }

            return null;
        }
    }

    // Never from a worker, which must not decide what runs as root on other machines.
    private async Task<Package> DownloadAsync(Machine machine)
    {
        var architecture = machine.Facts.Architecture;
        var managers = nodes.Where(node => node.ManagerStatus is not null && NodeHealth.IsReady(node));
        var known = managers.Select(new Destinations(run, inventory).Of).OfType<string>();
        foreach (var url in known.Union(inventory.Endpoints))
        {
            if (await run.ConnectAsync([url]) is not [{ Facts.Digest.Length: > 0 } source])
            {
                continue;
            }

            var isManager = nodes.Exists(node => node.Id == source.NodeId && node.ManagerStatus is not null);
            var hasBuild = source.Facts.Installed.IsReportedAs(_running);
            if (isManager && source.Facts.Architecture == architecture && hasBuild)
            {
                source.Say("fetching its package");
                var path = run.Downloads.PathFor("swarmorleans.deb");
                await source.DownloadPackageAsync(path);
                return (await Package.DescribeAsync(PackageFile.In(path), machine))[0];
            }
        }

        throw new CommandException(
            $"--package: is required, since no manager keeps the package file of {_running} for {architecture}");
    }
}
