using System.Globalization;
using System.Runtime.InteropServices;

/// <summary>
/// Measures the live heap of a daemon that has this assembly in DOTNET_STARTUP_HOOKS: SIGWINCH makes it write the
/// number of bytes to /dev/shm/heap-PID. The proxy and the network daemon have no diagnostics port. The runtime
/// requires this name, outside any namespace.
/// </summary>
internal static class StartupHook
{
    public static void Initialize() =>
        GCHandle.Alloc(PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => Report()));

    private static void Report()
    {
        var bytes = GC.GetTotalMemory(forceFullCollection: true);
        File.WriteAllText($"/dev/shm/heap-{Environment.ProcessId}", bytes.ToString(CultureInfo.InvariantCulture));
    }
}
