namespace SwarmOrleans.Benchmarks.ClusterLoad.Sessions;

/// <summary>The transport of a TLS client that has no connection yet. It keeps the ClientHello.</summary>
internal sealed class DeferredStream : Stream
{
    private readonly TaskCompletionSource<byte[]> _hello = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<Stream> _attached = new();
    private volatile Stream? _connection;

    public Task<byte[]> Hello => _hello.Task;

    public override bool CanRead => true;

    public override bool CanWrite => true;

    public override bool CanSeek => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Continues on a connection that <see cref="Hello"/> has been sent on.</summary>
    public void Attach(Stream connection)
    {
        _connection = connection;
        _attached.SetResult(connection);
    }

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        _connection?.ReadAsync(buffer, cancellationToken) ?? ReadOnceAttachedAsync(buffer, cancellationToken);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_connection is { } connection)
        {
            return connection.WriteAsync(buffer, cancellationToken);
        }

        _hello.SetResult(buffer.ToArray());
        return ValueTask.CompletedTask;
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        _connection?.Dispose();
        base.Dispose(disposing);
    }

    private async ValueTask<int> ReadOnceAttachedAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var connection = await _attached.Task.WaitAsync(cancellationToken);
        return await connection.ReadAsync(buffer, cancellationToken);
    }
}
