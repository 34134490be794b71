using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Daemon.Starting;

/// <summary>The native program carries SQLite as a resource, and loads it from memory, so it stays one file.</summary>
internal static partial class EmbeddedSqlite
{
    private const string Library = "libe_sqlite3.so";
    private const uint CloseOnExec = 1;

    private static readonly Lazy<nint> Loaded = new(Load);

    public static void Register() => NativeLibrary.SetDllImportResolver(
        typeof(SQLitePCL.SQLite3Provider_e_sqlite3).Assembly, (_, _, _) => Loaded.Value);

    // Zero leaves the search to the runtime.
    private static nint Load()
    {
        using var content = typeof(EmbeddedSqlite).Assembly.GetManifestResourceStream(Library);
        if (content is null)
        {
            return 0;
        }

        using var handle = new SafeFileHandle(CreateMemoryFile(Library, CloseOnExec), ownsHandle: true);
        if (handle.IsInvalid)
        {
            return 0;
        }

        using var file = new FileStream(handle, FileAccess.Write, bufferSize: 0);
        content.CopyTo(file);
        return NativeLibrary.Load($"/proc/self/fd/{handle.DangerousGetHandle()}");
    }

    [LibraryImport("libc", EntryPoint = "memfd_create", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateMemoryFile(string name, uint flags);
}
