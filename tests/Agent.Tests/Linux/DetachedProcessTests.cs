using System.Diagnostics;
using SwarmOrleans.Agent.Linux;

namespace SwarmOrleans.Tests.Unit.Agent.Linux;

public sealed class DetachedProcessTests : IDisposable
{
    private readonly string _log = Path.GetTempFileName();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => File.Delete(_log);

    [Fact]
    public async Task Child_LeadsASessionOfItsOwn_AndAppendsToItsLog()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "needs Linux");
        await File.WriteAllTextAsync(_log, "before\n", Stop);
        var script = "cut -d ' ' -f 6 /proc/$$/stat; echo beside >> \"$0\"; echo error >&2";

        using var child = DetachedProcess.Start(new ProcessStartInfo("sh", ["-c", script, _log]), _log);
        await child.WaitForExitAsync(Stop);

        Assert.Equal(["before", $"{child.Id}", "beside", "error"], await File.ReadAllLinesAsync(_log, Stop));
    }
}
