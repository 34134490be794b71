using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>A program's standard input and output. When it exits, its errors become the exception's message.</summary>
internal sealed class ProcessStream : Stream
{
    private readonly string _program;
    private readonly Process _process;
    private readonly Task<string> _errors;

    public ProcessStream(string program, string[] arguments)
    {
        _program = program;

        // Ctrl-C goes to the whole process group, and the connection has to stay up to pass it on.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo(program, arguments)
            : new ProcessStartInfo("/bin/sh", ["-c", "trap '' INT QUIT; exec \"$@\"", "sh", program, .. arguments]);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new IOException($"cannot run {program}: {e.Message}");
        }

        _errors = _process.StandardError.ReadToEndAsync();
    }

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    public static ProcessStream Ssh(string[] arguments) => new("ssh", arguments);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        await _process.StandardOutput.BaseStream.ReadAsync(buffer, cancellationToken) is var count
            && (count > 0 || buffer.IsEmpty) ? count : throw await FailureAsync();

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            await _process.StandardInput.BaseStream.WriteAsync(buffer, cancellationToken);
            await _process.StandardInput.BaseStream.FlushAsync(cancellationToken);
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
        _process.Kill();
        base.Dispose(disposing);
    }

    // A ControlPersist master can keep the error output open.
    private async Task<IOException> FailureAsync()
    {
        var text = "";
        try
        {
            text = (await _errors.WaitAsync(TimeSpan.FromSeconds(2))).Trim();
        }
        catch (TimeoutException)
        {
            // The connection has failed without a known cause.
        }

        return new IOException(text.Length > 0 ? text.ReplaceLineEndings("\n") : $"{_program} closed the connection");
    }
}
