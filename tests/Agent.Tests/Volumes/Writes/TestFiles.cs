using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>A temporary directory.</summary>
internal sealed class TestFiles : IDisposable
{
    private readonly string _clock = Path.GetTempFileName();

    public string Root { get; } = Directory.CreateTempSubdirectory("writes").FullName;

    public string this[string name] => Path.Join(Root, name);

    /// <summary>Creates or overwrites a file, or creates a directory if the name ends with a slash.</summary>
    public void Write(string name, string text = "text")
    {
        Directory.CreateDirectory(Path.GetDirectoryName(this[name])!);
        if (!name.EndsWith('/'))
        {
            File.WriteAllText(this[name], text);
        }
    }

    /// <summary>Waits until the file system's clock has moved, and returns its time in Unix microseconds.</summary>
    public long Tick()
    {
        var before = Now();
        Assert.True(SpinWait.SpinUntil(() => Now() > before, TimeSpan.FromMinutes(1)));
        return FileTrees.LastChangeOf(_clock);
    }

    public void Dispose()
    {
        Directory.Delete(Root, recursive: true);
        File.Delete(_clock);
    }

    private long Now()
    {
        File.AppendAllText(_clock, ".");
        return FileTrees.LastChangeOf(_clock);
    }
}
