using System.Net.WebSockets;
using System.Text.Json;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Agents;

/// <summary>An open page, which is told what changes in it.</summary>
internal sealed class OpenPage : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(1);

    private readonly ClientWebSocket _socket;
    private readonly Task _reading;
    private volatile string _html = "";
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public OpenPage(ClientWebSocket socket)
    {
        _socket = socket;
        _reading = ReadAsync();
    }

    public int Length => _html.Length;

    /// <summary>Completes when the page shows that text; gives the time stamp of that moment.</summary>
    public async Task<long> ShowsAsync(string text)
    {
        while (true)
        {
            var changed = Volatile.Read(ref _changed).Task;
            if (_html.Contains(text, StringComparison.Ordinal))
            {
                return TimeProvider.System.GetTimestamp();
            }

            await changed.WaitAsync(WaitTimeout);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _socket.Abort();
        await _reading;
        _socket.Dispose();
    }

    private async Task ReadAsync()
    {
        try
        {
            var part = new byte[16 << 10];
            using var message = new MemoryStream();
            while (true)
            {
                var read = await _socket.ReceiveAsync(part.AsMemory(), CancellationToken.None);
                message.Write(part, 0, read.Count);
                if (read.EndOfMessage)
                {
                    Take(message.GetBuffer().AsMemory(0, (int)message.Length));
                    message.SetLength(0);
                }
            }
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or ObjectDisposedException)
        {
            Volatile.Read(ref _changed).TrySetException(e);
        }
    }

    private void Take(ReadOnlyMemory<byte> json)
    {
        using var message = JsonDocument.Parse(json);
        if (message.RootElement.TryGetProperty("page", out var change))
        {
            var (from, cut) = (change.GetProperty("from").GetInt32(), change.GetProperty("cut").GetInt32());
            _html = string.Concat(_html.AsSpan(0, from), change.GetProperty("text").GetString(), _html.AsSpan(from + cut));
            Interlocked.Exchange(ref _changed, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
        }
    }
}
