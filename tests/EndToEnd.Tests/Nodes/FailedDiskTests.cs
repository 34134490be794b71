using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class FailedDiskTests : LabTest
{
    [Fact]
    public async Task ManagerThatCannotWriteItsLog_Exits()
    {
        await StartAsync(new LabOptions { Hosts = 1, DiskMegabytes = 1024 }, "mkfs.ext4");
        var process = Hosts[0].Swarmd.Process;

        Hosts[0].Disk.Fail();

        Assert.False((await Swarm.TryCtlAsync("network", "create", "--name", "lost")).IsSuccess);
        await Wait.UntilAsync("swarmd has exited", () => !process.IsRunning);
        Assert.Equal(1, process.ExitCode);
    }
}
