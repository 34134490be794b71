using System.Globalization;

namespace SwarmOrleans.Daemon.Footprint;

/// <summary>Returns memory after start-up and after bursts. An idle process allocates too little for the garbage collector to do so by itself.</summary>
internal sealed class MemoryTrimmer : IDisposable
{
    private readonly PeriodicTimer _timer;

    public MemoryTrimmer(TimeProvider time)
    {
        NativeHeap.LimitArenas();
        _timer = new PeriodicTimer(TrimPolicy.Interval, time);
        _ = RunAsync();
    }

    public void Dispose() => _timer.Dispose();

    private async Task RunAsync()
    {
        var (previous, trimmed, last) = (Sample(), 0L, Trim.None);
        while (await _timer.WaitForNextTickAsync())
        {
            var now = Sample();
            if (TrimPolicy.Decide(previous, now, trimmed, last) is not Trim.None and var trim)
            {
                var compacts = trim == Trim.Compact;
                GC.Collect(GC.MaxGeneration, compacts ? GCCollectionMode.Aggressive : GCCollectionMode.Forced, blocking: compacts, compacting: compacts);
                NativeHeap.Trim();
                (trimmed, last) = (AnonymousBytes(), trim);
            }

            previous = now;
        }
    }

    private static MemorySample Sample() =>
        new(GC.GetTotalAllocatedBytes(), GC.GetTotalMemory(forceFullCollection: false), AnonymousBytes());

    // Not the working set: when the kernel reclaims mapped pages, that hides the heap's growth.
    private static long AnonymousBytes()
    {
        try
        {
            var pages = File.ReadAllText("/proc/self/statm").Split(' ');
            var resident = long.Parse(pages[1], CultureInfo.InvariantCulture);
            var shared = long.Parse(pages[2], CultureInfo.InvariantCulture);
            return (resident - shared) * Environment.SystemPageSize;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return GC.GetTotalMemory(forceFullCollection: false);
        }
    }
}
