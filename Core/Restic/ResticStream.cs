namespace SwarmOrleans.Restic;

/// <summary>
/// restic's input or output, as a caller gets it. A broken pipe or an early end becomes restic's own error, and
/// disposing it does not close the pipe.
/// </summary>
internal sealed class ResticStream(ResticProcess process, bool isInput) : Stream
{
    public override bool CanRead => !isInput;

    public override bool CanWrite => isInput;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        process.IsWaitingForCaller = false;
        var count = await process.Output.ReadAsync(buffer, cancellationToken);
        if (count == 0 && !buffer.IsEmpty)
        {
            await process.EnsureSuccessAsync();
        }

        process.IsWaitingForCaller = true;
        return count;
    }

    public override async ValueTask WriteAsync(
        ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        try
        {
            process.IsWaitingForCaller = false;
            await process.Input.WriteAsync(buffer, cancellationToken);
            process.IsWaitingForCaller = true;
        }
        catch (IOException)
        {
            await process.EnsureSuccessAsync();
            throw new ResticException(ResticError.Other, "restic: it ended before it had read all of its input");
        }
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) =>
        ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override void Write(byte[] buffer, int offset, int count) =>
        WriteAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override void Flush()
    {
        // Nothing is buffered.
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();
}
