using System.Diagnostics;
using System.Net.Sockets;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

/// <summary>Mirrors of real directories, which shell scripts fill.</summary>
public sealed class MirrorTests : IAsyncDisposable
{
    private const string Listing = """
        find . ! -type s -printf '%p %y %m %U:%G %T@ %l\n' | sort
        find . -type f -printf '%p %n\n' -exec cksum {} + | sort
        """;

    private readonly string _root = Directory.CreateTempSubdirectory("mirror").FullName;

    public MirrorTests() => Directory.CreateDirectory(Source);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Source => Path.Combine(_root, "source");

    private string Copy => Path.Combine(_root, "copy");

    public async ValueTask DisposeAsync() => await ShellAsync(_root, "chmod -R u+rwx .; rm -rf \"$PWD\"");

    [Theory]
    [InlineData("mkdir -p d/e; echo a >d/e/f; chmod 4510 d/e/f; chmod 555 d/e; mkfifo p; : >empty", "rm p")]
    [InlineData("echo a >\"$(printf 'x\\377\\ny')\"; ln -s /nowhere l; touch -h -d 2001-01-01 l", "ln -sfn other l")]
    [InlineData("mkdir -p d/e; echo a >d/e/f; echo b >g", "rm -r d g; ln -s .. d; mkdir g")]
    [InlineData("mkdir d; ln -s d l; echo a >d/f", "rm l; mkdir l; echo b >l/f")]
    [InlineData("echo 1 >a; ln a b; echo 2 >c; ln c d", "rm b d; ln c b; ln a d")]
    [InlineData("echo 1 >a; ln a b; echo 1 >c", "rm b c; echo 2 >b; ln b c")]
    [InlineData("seq 200000 >a; seq 9 >b", "seq 9 >a; seq 200000 >b")]
    [InlineData("echo old >a; touch -d 2001-01-01 a", "echo new >a; touch -d 2001-01-01 a")]
    [InlineData("seq 200000 >a", ": >a; truncate -s 1M a; echo end >>a; truncate -s 2M a")]
    public async Task EachPass_MakesTheCopyEqual(string fill, string change)
    {
        foreach (var script in new[] { fill, change })
        {
            await ShellAsync(Source, script);
            var files = Pass();

            Assert.Equal(await ShellAsync(Source, Listing), await ShellAsync(Copy, Listing));
            Assert.Equal((await ShellAsync(Source, "find . -type f -printf x")).Length, files);
        }
    }

    [Fact]
    public async Task HolesAndUnchangedBlocks_AreNotWritten()
    {
        await ShellAsync(Source, "truncate -s 64G a; echo end >>a");
        Pass();

        Mirror.Run(Source, Copy, isFinal: true, _ => Assert.Fail("it writes"), Stop);
        Assert.Equal("end\n", await ShellAsync(Copy, "test $(stat -c %b a) -lt 1000; tail -c 4 a"));
    }

    [Fact]
    public void Sockets_AreSkipped()
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(Path.Combine(Source, "socket")));

        Assert.Equal(0, Pass());
        Assert.Empty(Directory.GetFileSystemEntries(Copy));
    }

    [Fact]
    public async Task LackOfSpace_EndsALivePassToo()
    {
        Assert.SkipWhen(ContentCopier.CanClone(_root), "clones take no space");
        await ShellAsync(Source, "echo a >a");
        var disks = new DiskBudget(_ => new FileSystemUsage(1, 0, 1 << 30, 0, 0), TimeProvider.System);
        using var claim = await disks.ClaimAsync(_root, DiskUse.Staging, 0, Stop);

        var error = Assert.Throws<DiskFullException>(() => Mirror.Run(Source, Copy, false, claim.Require, Stop));
        Assert.StartsWith("not enough disk space", error.Message, StringComparison.Ordinal);
    }

    private static async Task<string> ShellAsync(string directory, string script)
    {
        var start = new ProcessStartInfo("/bin/sh", ["-ec", script])
        {
            WorkingDirectory = directory,
            RedirectStandardOutput = true,
        };
        using var shell = Process.Start(start)!;
        var output = await shell.StandardOutput.ReadToEndAsync(Stop);
        await shell.WaitForExitAsync(Stop);
        Assert.Equal(0, shell.ExitCode);
        return output;
    }

    [Theory]
    [InlineData(0, "echo new >a/f; touch -d 2001-01-01 a/f")]
    [InlineData(60, "mv a c; mv b a; mv c b")]
    [InlineData(60, "rm a/f; echo 1 >a/g; echo longer >b/f")]
    public async Task PassThatSkipsSettledFiles_MissesNoChange(int secondsAhead, string change)
    {
        await ShellAsync(Source, "mkdir a b; echo one >a/f; echo two >b/f; touch -d 2001-01-01 a/f b/f");
        var settled = new SettledFiles(DateTimeOffset.UtcNow.AddSeconds(secondsAhead));
        Pass(settled);

        await ShellAsync(Source, change);

        Assert.Equal(2, Pass(settled));
        Assert.Equal(await ShellAsync(Source, Listing), await ShellAsync(Copy, Listing));
    }

    [Fact]
    public async Task SettledFile_IsNotReadAgain()
    {
        await ShellAsync(Source, "echo one >f");
        var settled = new SettledFiles(DateTimeOffset.UtcNow.AddMinutes(1));
        Pass(settled);
        await ShellAsync(Copy, $"echo two >f; touch -r {Source}/f f");

        Pass(settled);

        Assert.Equal("two\n", await ShellAsync(Copy, "cat f"));
    }

    private long Pass(SettledFiles? settled = null) =>
        Mirror.Run(Source, Copy, isFinal: true, _ => { }, Stop, settled: settled);
}
