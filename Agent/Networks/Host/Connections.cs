namespace SwarmOrleans.Agent.Networks;

/// <summary>A container's incoming TCP connections, from <c>/proc</c>.</summary>
internal static class Connections
{
    private const string Listening = "0A", Established = "01";

    /// <summary>Number of open incoming connections; 0 when the process is gone.</summary>
    public static int CountIncoming(long processId)
    {
        try
        {
            return CountIncoming(File.ReadLines($"/proc/{processId}/net/tcp").Concat(File.ReadLines($"/proc/{processId}/net/tcp6")));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>Counts in lines such as <c>0: 00000000:0050 00000000:0000 0A …</c>: those that are established at a listening port.</summary>
    internal static int CountIncoming(IEnumerable<string> lines)
    {
        var sockets = lines.Select(l => l.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(w => w.Length > 3 && w[1].Contains(':', StringComparison.Ordinal))
            .Select(w => (Port: w[1][(w[1].IndexOf(':', StringComparison.Ordinal) + 1)..], State: w[3])).ToList();
        var ports = sockets.Where(s => s.State == Listening).Select(s => s.Port).ToHashSet();
        return sockets.Count(s => s.State == Established && ports.Contains(s.Port));
    }
}
