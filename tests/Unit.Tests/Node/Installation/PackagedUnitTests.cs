using SwarmOrleans.Daemon.Installation;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class PackagedUnitTests
{
    [Theory]
    [InlineData("SWARMD_OPTIONS=\"--state-dir /srv/s\"\n")]
    [InlineData("SWARMD_OPTIONS='--hostname a --state-dir=/srv/s --autolock'\r\n")]
    [InlineData("SWARMD_OPTIONS=-d /srv/s\r\n")]
    [InlineData("SWARMD_OPTIONS=\"--autolock \\\n--state-dir \\\n  /srv/s\"")]
    [InlineData("SWARMD_OPTIONS=\"-d /old\"\nSWARMD_OPTIONS=\"-d /srv/s\"\n# -d /comment\n")]
    [InlineData("# Options\rSWARMD_OPTIONS=\"-d /srv/s\"\r")]
    public void StateDirectory_IsFound(string options) =>
        Assert.Equal("/srv/s", PackagedUnit.StateDirectoryIn(options));

    [Theory]
    [InlineData("")]
    [InlineData("#SWARMD_OPTIONS=\"--state-dir /srv/s\"\n; -d /srv/s\nSWARMD_OPTIONS=\"\"\n")]
    [InlineData("SWARMD_OPTIONS=\"--hostname node-d --csi-dir /srv/s --data-path-addr 10.0.0.1\"")]
    public void CommentsAndOtherOptions_AreIgnored(string options) =>
        Assert.Null(PackagedUnit.StateDirectoryIn(options));
}
