using System.Globalization;

namespace SwarmOrleans.Agent.Linux;

/// <summary>A living process, as /proc describes it.</summary>
/// <param name="Id">In the agent's PID namespace, as is its session.</param>
/// <param name="Name">Of its program.</param>
/// <param name="Session">The ID of its session's leader.</param>
/// <param name="IsInit">It is PID 1 in its own namespace, and adopts the orphans there.</param>
/// <param name="IgnoredSignals">A mask, whose lowest bit is signal 1.</param>
internal sealed record ProcessStatus(int Id, string Name, int Session, bool IsInit, ulong IgnoredSignals)
{
    public static List<ProcessStatus> ReadAll() => [.. NumbersIn("/proc").Select(Read).OfType<ProcessStatus>()];

    /// <summary>Null if it has exited.</summary>
    public static ProcessStatus? Read(int id)
    {
        var fields = (ProcFile.Read($"/proc/{id}/status") ?? "").Split('\n')
            .Select(line => line.Split('\t'))
            .ToLookup(words => words[0], words => words[1..]);
        if (Field("State:") is [] or [['Z' or 'X', ..], ..])
        {
            return null;
        }

        var session = (int)(ProcFile.Number(Field("NSsid:").FirstOrDefault()) ?? 0);
        var ignored = ulong.Parse(Field("SigIgn:")[0], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        return new ProcessStatus(id, Field("Name:")[0], session, Field("NSpid:") is [.., "1"], ignored);

        string[] Field(string name) => fields[name].FirstOrDefault([]);
    }

    public bool Ignores(int signal) => (IgnoredSignals >> (signal - 1) & 1) == 1;

    public List<int> ReadThreads() => NumbersIn($"/proc/{Id}/task");

    /// <summary>The name of the pipe behind one of its descriptors; null if that is no pipe.</summary>
    public string? ReadPipe(int descriptor)
    {
        try
        {
            var target = new FileInfo($"/proc/{Id}/fd/{descriptor}").LinkTarget;
            return target?.StartsWith("pipe:", StringComparison.Ordinal) == true ? target : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static List<int> NumbersIn(string directory)
    {
        try
        {
            var names = Directory.GetDirectories(directory).Select(path => ProcFile.Number(Path.GetFileName(path)));
            return [.. names.OfType<long>().Select(number => (int)number)];
        }
        catch (IOException)
        {
            return [];
        }
    }
}
