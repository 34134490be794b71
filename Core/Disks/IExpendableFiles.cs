namespace SwarmOrleans.Disks;

/// <summary>Files that cannot be fetched again, but matter less than a working node. They go after images.</summary>
public interface IExpendableFiles
{
    /// <summary>What it can free on a file system.</summary>
    long BytesOn(ulong device);

    /// <summary>Frees that much, or all that it can. It reports its failures itself.</summary>
    /// <param name="bytes">How much.</param>
    /// <param name="reason">Completes "were deleted ...".</param>
    Task FreeAsync(long bytes, string reason);
}
