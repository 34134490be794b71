namespace SwarmOrleans.Benchmarks.ClusterLoad.Processes;

/// <summary>An ext4 file system in a file for each member of a cluster, so that one can be frozen. Needs root.</summary>
internal sealed class LoopDisks : IAsyncDisposable
{
    private readonly List<string> _mounted = [];

    public static async Task<LoopDisks> CreateAsync(string directory, int count)
    {
        var disks = new LoopDisks();
        try
        {
            for (var i = 0; i < count; i++)
            {
                var path = Directory.CreateDirectory(Path.Combine(directory, Path.GetRandomFileName())).FullName;
                var image = path + ".image";
                await Command.DoAsync("mkfs.ext4", "-q", "-E", "nodiscard", image, "1G");
                await Command.DoAsync("mount", "-o", "loop,noinit_itable", image, path);
                disks._mounted.Add(path);
            }

            return disks;
        }
        catch
        {
            await disks.DisposeAsync();
            throw;
        }
    }

    public string PathOf(int index) => _mounted[index];

    /// <summary>Blocks every write to one file system during a measurement.</summary>
    public async Task<double> WhileFrozenAsync(int index, Func<Task<double>> measure)
    {
        await Command.DoAsync("fsfreeze", "--freeze", PathOf(index));
        try
        {
            return await measure();
        }
        finally
        {
            await Command.DoAsync("fsfreeze", "--unfreeze", PathOf(index));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var path in _mounted)
        {
            await Command.DoAsync("umount", path);
        }
    }
}
