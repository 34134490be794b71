using System.Runtime.InteropServices;

namespace SwarmOrleans.Daemon.Footprint;

/// <summary>glibc's heap, which the runtime, OpenSSL and SQLite use.</summary>
internal static partial class NativeHeap
{
    private const int ArenaMax = -8;

    /// <summary>By default there are eight arenas for each core, and each keeps free space of its own.</summary>
    public static void LimitArenas() => Call(() => Mallopt(ArenaMax, Environment.ProcessorCount));

    /// <summary>Returns what has been freed.</summary>
    public static void Trim() => Call(() => MallocTrim(0));

    private static void Call(Func<int> function)
    {
        try
        {
            function();
        }
        catch (Exception e) when (e is EntryPointNotFoundException or DllNotFoundException)
        {
            // Another C library.
        }
    }

    [LibraryImport("libc", EntryPoint = "mallopt")]
    private static partial int Mallopt(int parameter, int value);

    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int MallocTrim(nuint padding);
}
