using SwarmOrleans.Cli.Commands.Exec;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ExecArgumentTests : CommandLineTest
{
    [Theory]
    [InlineData("exec web --", "missing argument COMMAND")]
    [InlineData("exec web -it -- sh", "-it: flags go before TARGET")]
    [InlineData("run web -it -- sh", "-it: flags go before SERVICE")]
    [InlineData("exec -e NOT_SET_ANYWHERE web sh", "--env: NOT_SET_ANYWHERE is not set")]
    [InlineData("cp a b", "exactly one of")]
    [InlineData("cp web:/a db:/b", "exactly one of")]
    [InlineData("cp web: b", "must be PATH or TARGET:PATH")]
    [InlineData("port-forward web 0.0.0.0:80:80", "must be PORT, LOCAL:PORT or :PORT")]
    [InlineData("port-forward web 65536", "1 to 65535")]
    [InlineData("port-forward web 80:", "1 to 65535")]
    public Task InvalidArgument_IsNamed(string command, string message) => FailsAsync(message, command.Split(' '));

    [Theory]
    [InlineData("web.2:etc/../a:b", "web.2", "/a:b", false, false)]
    [InlineData("web:/etc/", "web", "/etc", true, false)]
    [InlineData("web:/etc/.", "web", "/etc", true, true)]
    [InlineData("/a:b", null, "/a:b", false, false)]
    public void CopyPath_FollowsDocker(string text, string? target, string path, bool isDirectory, bool isContent) =>
        Assert.Equal(new CopyPath(target, path, isDirectory, isContent), CopyPath.Parse(text));
}
