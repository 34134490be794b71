using System.Buffers;
using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace SwarmOrleans.Proxy;

/// <summary>Gives up root for all threads of the process.</summary>
internal static partial class Privileges
{
    /// <exception cref="Win32Exception">The kernel refuses.</exception>
    public static void Drop(uint user, uint group)
    {
        if (SetGroups(0, 0) != 0 || SetGid(group) != 0 || SetUid(user) != 0)
        {
            throw new Win32Exception();
        }
    }

    /// <summary>Loads the code that requests may need. Later, the program's files may be unreadable for the proxy's user, or replaced by an upgrade.</summary>
    public static void Preload()
    {
        _ = SHA256.HashData([]);
        new Compressor(new ArrayBufferWriter<byte>()).Dispose();
        if (!RuntimeFeature.IsDynamicCodeCompiled)
        {
            // A native program is mapped whole.
            return;
        }

        var seen = new HashSet<string?> { "netstandard" };
        for (var pending = new Queue<Assembly>([typeof(Privileges).Assembly]); pending.TryDequeue(out var assembly);)
        {
            foreach (var name in assembly.GetReferencedAssemblies().Where(n => seen.Add(n.Name)))
            {
                pending.Enqueue(Assembly.Load(name));
            }
        }
    }

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static partial int SetGroups(nint count, nint groups);

    [LibraryImport("libc", EntryPoint = "setgid", SetLastError = true)]
    private static partial int SetGid(uint group);

    [LibraryImport("libc", EntryPoint = "setuid", SetLastError = true)]
    private static partial int SetUid(uint user);
}
