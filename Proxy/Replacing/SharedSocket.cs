using System.Net.Sockets;
using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Proxy;

/// <summary>
/// A listening socket that another process may have too. When .NET closes a socket that it owns, it can disconnect it
/// or set its linger time to zero, which would hit that process.
/// </summary>
internal sealed class SharedSocket(SafeFileHandle descriptor) : IDisposable
{
    public Socket Socket { get; } = new(new SafeSocketHandle(descriptor.DangerousGetHandle(), ownsHandle: false));

    public void Dispose()
    {
        Socket.Dispose();
        descriptor.Dispose();
    }
}
