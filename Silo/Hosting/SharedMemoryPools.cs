using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Gives Kestrel the runtime's bounded pool. Its own keeps as many blocks as a burst has needed, and pinned, so that no
/// collection can compact them.
/// </summary>
internal sealed class SharedMemoryPools : IMemoryPoolFactory<byte>
{
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => MemoryPool<byte>.Shared;
}
