namespace SwarmOrleans.Agent.Networks;

/// <summary>Reads, writes and removes nftables tables of the family <c>ip</c>. Its calls block.</summary>
internal static class NftTable
{
    /// <summary>A number that grows with each transaction in the namespace, on any table.</summary>
    public static uint ReadGeneration(NetworkNamespace space)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        return NftMessages.GenerationOf(socket.Get(NftMessages.GetGeneration())!);
    }

    public static bool HasChain(NetworkNamespace space, string table, string chain)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        return socket.Send(NftMessages.GetChain(table, chain));
    }

    /// <summary>The packets of a named counter; null if there is no such counter.</summary>
    public static long? ReadCounter(NetworkNamespace space, string table, string counter)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        return socket.Get(NftMessages.GetCounter(table, counter)) is { } reply ? NftMessages.PacketsOf(reply) : null;
    }

    /// <summary>Gives the table exactly these chains and rules, in one transaction.</summary>
    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static void Write(NetworkNamespace space, string table, NetlinkMessage[] content)
    {
        using var socket = NetlinkSocket.OpenNetfilter(space);
        if (!socket.Send(NftMessages.CreateTable(table, content)))
        {
            socket.Send(NftMessages.ReplaceTable(table, content));
        }
    }

    /// <exception cref="NetworkException">The kernel refused.</exception>
    public static void Remove(NetworkNamespace space, string table)
    {
        var socket = NetlinkSocket.OpenNetfilter(space);
        try
        {
            socket.Send(NftMessages.RemoveTable(table));
        }
        finally
        {
            // After a deletion, closing the socket waits for an RCU grace period.
            _ = BlockingCall.RunAsync(socket.Dispose);
        }
    }
}
