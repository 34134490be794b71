using System.Collections.Concurrent;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Twenty page loads a second through the proxies in turn, however long the answers take. A page's body is the path of
/// its script, which is fetched through the next proxy.
/// </summary>
internal sealed class PacedVisitors : IAsyncDisposable
{
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(50);
    private static readonly string[] Pages = ["/", "/cart", "/item/7", "/about"];

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<int, string> _errors = [];
    private readonly IReadOnlyList<Host> _proxies;
    private readonly HttpClient _http;
    private readonly Task _visits;

    public PacedVisitors(Host client, IReadOnlyList<Host> proxies, string hostName)
    {
        _proxies = proxies;
        _http = new HttpClient(client.CreateHttpHandler())
        {
            DefaultRequestHeaders = { Host = hostName },
            Timeout = TimeSpan.FromSeconds(20),
        };
        _visits = VisitAsync();
    }

    public int Count { get; private set; }

    public ICollection<string> Errors => _errors.Values;

    /// <summary>Waits for the requests in flight.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _visits;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _http.Dispose();
        _stop.Dispose();
    }

    private async Task VisitAsync()
    {
        var start = TimeProvider.System.GetTimestamp();
        var loads = new List<Task>();
        while (!_stop.IsCancellationRequested)
        {
            while (Count * Pace < TimeProvider.System.GetElapsedTime(start))
            {
                loads.Add(LoadAsync(Count++));
            }

            await Task.Delay(Pace);
        }

        await Task.WhenAll(loads);
    }

    private async Task LoadAsync(int number)
    {
        var url = UrlOf(number, Pages[number % Pages.Length]);
        try
        {
            var script = await _http.GetStringAsync(url);

            // An error belongs to the proxy that has given it.
            url = UrlOf(++number, script);
            await _http.GetStringAsync(url);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            _errors[number] = $"{TimeProvider.System.GetUtcNow():T} {url}: {e.Message}";
        }
    }

    private Uri UrlOf(int number, string path) => new($"http://{_proxies[number % _proxies.Count].Address}{path}");
}
