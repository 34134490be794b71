using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>The standard input and output of the system's <c>ssh</c>. When it exits, its error output becomes the exception's message.</summary>
internal sealed class SshStream : Stream
{
    private readonly Process _ssh;
    private readonly Task<string> _errors;

    public SshStream(string[] arguments)
    {
        // Ctrl-C goes to the whole process group, and the connection has to stay up to pass it on.
        var start = OperatingSystem.IsWindows() ? new ProcessStartInfo("ssh", arguments) : new ProcessStartInfo("/bin/sh", ["-c", "trap '' INT QUIT; exec ssh \"$@\"", "sh", .. arguments]);
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;
        try
        {
            _ssh = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new IOException($"cannot run ssh: {e.Message}");
        }

        _errors = _ssh.StandardError.ReadToEndAsync();
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        await _ssh.StandardOutput.BaseStream.ReadAsync(buffer, cancellationToken) is var count && (count > 0 || buffer.IsEmpty) ? count : throw await FailureAsync();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await _ssh.StandardInput.BaseStream.WriteAsync(buffer, cancellationToken);
            await _ssh.StandardInput.BaseStream.FlushAsync(cancellationToken);
        }
        catch (IOException)
        {
            throw await FailureAsync();
        }
    }

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _ssh.Kill();
        base.Dispose(disposing);
    }

    // A ControlPersist master can keep the error output open.
    private async Task<IOException> FailureAsync() =>
        new(await Task.WhenAny(_errors, Task.Delay(TimeSpan.FromSeconds(2))) == _errors && (await _errors).Trim() is { Length: > 0 } text ? text.ReplaceLineEndings("\n") : "ssh closed the connection");
}
