using System.Runtime.InteropServices;

namespace SwarmOrleans.EngineApi.Sockets;

/// <summary>Looks up unix groups and changes a file's group.</summary>
internal static partial class SocketGroup
{
    private const uint Unchanged = uint.MaxValue;

    /// <summary>The id of a group; null when there is none of that name.</summary>
    public static uint? Find(string name)
    {
        var found = GetGroup(name);
        return found == IntPtr.Zero ? null : Marshal.PtrToStructure<Group>(found).Id;
    }

    /// <exception cref="IOException">This process may not give the file away.</exception>
    public static void ChangeGroup(string path, uint group)
    {
        if (Chown(path, Unchanged, group) != 0)
        {
            throw new IOException($"cannot change the group of {path} to {group}: {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "getgrnam", StringMarshalling = StringMarshalling.Utf8)]
    private static partial IntPtr GetGroup(string name);

    [LibraryImport("libc", EntryPoint = "chown", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Chown(string path, uint user, uint group);

    [StructLayout(LayoutKind.Sequential)]
    private struct Group
    {
        public IntPtr Name;
        public IntPtr Password;
        public uint Id;
        public IntPtr Members;
    }
}
