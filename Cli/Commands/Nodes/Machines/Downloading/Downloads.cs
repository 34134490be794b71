using System.Net;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Fetches files for <c>--package</c> into a temporary directory, which it deletes at the end.</summary>
internal sealed class Downloads(Func<HttpMessageHandler> createHandler, TimeProvider time) : IDisposable
{
    public static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(1);

    private DirectoryInfo? _directory;

    /// <summary>The one that the handlers use; for messages.</summary>
    public IWebProxy Proxy { get; init; } = HttpClient.DefaultProxy;

    public string PathFor(string name)
    {
        try
        {
            _directory ??= Directory.CreateTempSubdirectory("swarmctl-");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"cannot create a directory in {Path.GetTempPath()} (TMPDIR): {e.Message}");
        }

        return Path.Combine(_directory.FullName, name);
    }

    /// <returns>The path of the copy.</returns>
    public async Task<string> FetchAsync(Uri folder, string name, long maxBytes, CancellationToken cancellationToken)
    {
        var url = new Uri(folder, Uri.EscapeDataString(name));
        try
        {
            await using var file = File.Create(PathFor(name));
            await CopyAsync(url, file, maxBytes, cancellationToken);
            return file.Name;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new CommandException($"--package: cannot download {Describe(url)}: no data for a minute");
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ProxyTunnelError)
        {
            // Its message has the proxy's password.
            var cause = e.StatusCode is { } status ? $"answers with status {(int)status}" : "opens no tunnel";
            throw new CommandException($"--package: cannot download {Describe(url)}: the proxy {cause}");
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw new CommandException($"--package: cannot download {Describe(url)}: {e.GetBaseException().Message}");
        }
    }

    public void Dispose() => _directory?.Delete(recursive: true);

    private string Describe(Uri url) => !Proxy.IsBypassed(url) && Proxy.GetProxy(url) is { } proxy
        ? $"{url} through the proxy {proxy.Host}:{proxy.Port}"
        : $"{url}";

    private async Task CopyAsync(Uri url, Stream file, long maxBytes, CancellationToken cancellationToken)
    {
        using var idle = new CancellationTokenSource(IdleTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, idle.Token);

        // It follows redirects, but none from HTTPS to HTTP.
        using var client = new HttpClient(createHandler()) { Timeout = Timeout.InfiniteTimeSpan };
        using var response = await client.GetAsync(url, HttpCompletionOption.ResponseHeadersRead, stop.Token);
        if (response.StatusCode != HttpStatusCode.OK)
        {
            var redirect = response.Headers.Location is null ? "" : ", a redirect that leaves HTTPS or never ends";
            throw new IOException($"the server answers with status {(int)response.StatusCode}{redirect}");
        }

        await using var body = await response.Content.ReadAsStreamAsync(stop.Token);
        var buffer = new byte[1 << 16];
        int count;
        while ((count = await body.ReadAsync(buffer, stop.Token)) > 0)
        {
            if (file.Position + count > maxBytes)
            {
                throw new IOException($"it is larger than {ByteSize.Format(maxBytes)}");
            }

            await file.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            idle.CancelAfter(IdleTimeout);
        }
    }
}
