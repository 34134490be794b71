namespace SwarmOrleans.Security;

/// <summary>An HTTP handler that presents the node's current certificate on new connections. Calls in flight finish on their old connection.</summary>
internal sealed class IdentityHandler(SecurityConfig security, Func<HttpMessageHandler> create) : HttpMessageHandler
{
    private readonly Lock _lock = new();
    private Connections? _current;
    private Connections? _before;
    private bool _isDisposed;

    /// <inheritdoc />
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var current = Volatile.Read(ref _current);
        return (current?.Of == security.Current ? current : Replace()).Invoker.SendAsync(request, cancellationToken);
    }

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            lock (_lock)
            {
                _isDisposed = true;
                _current?.Invoker.Dispose();
                _before?.Invoker.Dispose();
            }
        }

        base.Dispose(disposing);
    }

    private Connections Replace()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            var identity = security.Current;
            if (_current?.Of != identity)
            {
                // Calls may just be about to begin on the last one: it goes with the next change. Its idle connections close by themselves.
                _before?.Invoker.Dispose();
                _before = _current;
                Volatile.Write(ref _current, new Connections(identity, new HttpMessageInvoker(create())));
            }

            return _current!;
        }
    }

    private sealed record Connections(NodeIdentity Of, HttpMessageInvoker Invoker);
}
