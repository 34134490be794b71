using System.Text;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Lets a database that gets another service's backup keep its own accounts (BAK-135). Before the swap, and with its
/// tasks stopped, they are read from the present files, and written to the restored ones. A dump's load writes them.
/// </summary>
internal sealed class OwnAccounts(VolumeAccess volumes, ServerContainers servers)
{
    private const string StatementFile = "accounts.sql";
    private const string Title = "the container that carries the accounts over";

    /// <summary>The SQL that <see cref="CarryAsync"/> has left for the load of a dump.</summary>
    public static Task<string> StatementForAsync(DiskPlace place, CancellationToken cancellationToken) =>
        File.ReadAllTextAsync(Path.Combine(place.DownloadDirectory, StatementFile), cancellationToken);

    /// <summary>It can be repeated until the first of the server's volumes has been swapped.</summary>
    public async Task CarryAsync(UpgradeCommand server, CancellationToken cancellationToken)
    {
        using var places = await StagedPlaces.OpenAsync(volumes, server, cancellationToken);
        var service = await servers.ExpandAsync(server, server.Task.Spec.Container, cancellationToken);
        var layout = new AccountLayout(service, places.ByVolume.ToDictionary(each => each.Key, e => e.Value.Aside));
        foreach (var command in server.Places.Where(command => command.KeepsAccounts))
        {
            var work = new Work(server, service, layout, command, places.ByVolume[command.Volume]);
            await Errors.TranslateAsync(() => CarryAsync(work, cancellationToken));
        }
    }

    private static List<DataDirectory> DirectoriesIn(Work work, string content) =>
    [
        .. from relative in DataDirectories.Find(content)
           let kind = DataDirectories.KindOf(Path.Join(content, relative))!
           let path = work.Layout.PathOf(work.Command.Volume, relative)
           where path is not null && AccountScripts.Support(kind)
           select new DataDirectory(path, kind),
    ];

    private static BackupException Failure(Work work, string cause) =>
        new($"the database of {work.Server.Task.ServiceAnnotations.Name} cannot take the backup: {cause}");

    private async Task CarryAsync(Work work, CancellationToken cancellationToken)
    {
        var restored = DirectoriesIn(work, work.Place.AsideContent);
        var own = DirectoriesIn(work, work.Place.Content);
        var isCarried = false;
        foreach (var directory in own.Where(directory => work.Command.LoadsDump || restored.Contains(directory)))
        {
            if (await RunAsync(work, directory, statement: null, cancellationToken) is not { } statement)
            {
                continue;
            }

            await WriteAsync(work, directory, statement, cancellationToken);
            isCarried = true;
        }

        // Any other service may have copies of a server's files.
        var isServer = DatabaseSpecs.KindOf(work.Service) is not null;
        var needsAccounts = work.Command.LoadsDump || (restored.Count > 0 && isServer);
        if (needsAccounts && !isCarried)
        {
            var place = restored is [var first, ..] ? $" in {first.Path}, where the backup has its own" : "";
            throw Failure(work, $"it has no database{place}; deploy it with the original's mount and PGDATA first");
        }
    }

    private async Task WriteAsync(
        Work work, DataDirectory directory, string statement, CancellationToken cancellationToken)
    {
        if (work.Command.LoadsDump)
        {
            var file = Path.Combine(work.Place.DownloadDirectory, StatementFile);
            DurableFile.Replace(file, Encoding.UTF8.GetBytes(statement), UnixFileMode.UserRead);
            return;
        }

        await RunAsync(work, directory, statement, cancellationToken);
        using var disk = VolumeFiles.OpenDirectory(work.Place.AsideContent);
        await VolumeFiles.SyncAsync(disk);
    }

    // Reads the present accounts, or writes a statement to the restored files. Null if the image has no such server.
    private async Task<string?> RunAsync(
        Work work, DataDirectory directory, string? statement, CancellationToken cancellationToken)
    {
        var reads = statement is null;
        var spec = reads ? work.Layout.OfFormer() : work.Layout.OfRestored();
        var script = AccountScripts.CommandOf(reads ? "read" : "write", directory.Kind, directory.Path, work.Service);
        string? result = null;
        await work.Place.RequireUnusedAsync(cancellationToken);
        var image = await servers.FindImageAsync(work.Service, cancellationToken);
        await servers.RunAsync(work.Server, spec, image, Title, ExecuteAsync, cancellationToken);
        return result;

        async Task ExecuteAsync(IsolatedContainer container)
        {
            var stat = $"stat -c %u:%g {ServerScript.Quote(directory.Path)}";
            var owner = (await container.Shell.RunAsync(stat, cancellationToken)).Output.Trim();
            var shell = container.ShellOf(owner);
            var (status, output, errors) = await shell.RunAsync(script, statement, cancellationToken);
            if (status == AccountScripts.NoServer)
            {
                return;
            }

            if (status != 0 && !reads)
            {
                throw Failure(work, errors.LastLine);
            }

            if (status != 0)
            {
                throw Failure(
                    work,
                    $"its present passwords cannot be read ({errors.LastLine}); remove its volume, "
                    + "let it start empty, and restore again");
            }

            if (reads && !output.EndsWith('\n'))
            {
                throw Failure(work, "its accounts are longer than 64 KiB");
            }

            result = output;
        }
    }

    private sealed record DataDirectory(string Path, DatabaseKind Kind);

    private sealed record Work(
        UpgradeCommand Server, ContainerSpec Service, AccountLayout Layout, RestoreCommand Command, DiskPlace Place);
}
