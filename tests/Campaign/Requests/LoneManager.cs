using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Lab;

namespace SwarmOrleans.Campaign.Requests;

/// <summary>A manager that serves the Docker API to this program alone: its network leads nowhere, so that whatever it is asked reaches nobody else.</summary>
internal sealed class LoneManager : IAsyncDisposable
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    private readonly string _socket;
    private readonly StreamWriter _log;
    private readonly Process _process;

    private LoneManager(string directory)
    {
        _socket = Path.Combine(directory, "docker.sock");
        _log = new StreamWriter(Path.Combine(directory, "swarmd.log")) { AutoFlush = true };
        _process = new Process
        {
            StartInfo = new ProcessStartInfo("unshare") { RedirectStandardOutput = true, RedirectStandardError = true },
        };
        foreach (var argument in (string[])
        [
            "--net", "sh", "-c", "ip link set lo up; exec \"$@\"", "sh", BuiltPrograms.Swarmd, "--state-dir", Path.Combine(directory, "state"), "--standby", "--executor", "process",
            "--listen-docker-api", $"unix://{_socket}", "--log-level", "Warning",
        ])
        {
            _process.StartInfo.ArgumentList.Add(argument);
        }

        _process.OutputDataReceived += (_, e) => Write(e.Data);
        _process.ErrorDataReceived += (_, e) => Write(e.Data);
    }

    public bool HasExited => _process.HasExited;

    /// <summary>Memory that it has now, in MiB.</summary>
    public long MemoryMiB
    {
        get
        {
            _process.Refresh();
            return _process.WorkingSet64 >> 20;
        }
    }

    /// <summary>Starts it, makes a swarm, and drains its only node: no request shall start a program.</summary>
    public static async Task<LoneManager> StartAsync(string directory)
    {
        var manager = new LoneManager(directory);
        try
        {
            await manager.StartAsync();
            return manager;
        }
        catch
        {
            await manager.DisposeAsync();
            throw;
        }
    }

    public async Task<Socket> ConnectAsync()
    {
        var client = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await client.ConnectAsync(new UnixDomainSocketEndPoint(_socket));
        return client;
    }

    /// <summary>Sends a request and reads until the manager ends the connection.</summary>
    /// <exception cref="CampaignException">It does not answer in time.</exception>
    public async Task<string> AskAsync(ReadOnlyMemory<byte> request)
    {
        using var client = await ConnectAsync();
        using var timeout = new CancellationTokenSource(WaitTimeout);
        var answer = new MemoryStream();
        try
        {
            await client.SendAsync(request, timeout.Token);
            client.Shutdown(SocketShutdown.Send);
            var buffer = new byte[16 << 10];
            while (await client.ReceiveAsync(buffer, timeout.Token) is > 0 and var length)
            {
                answer.Write(buffer, 0, length);

                // Some ask for a stream that has no end.
                timeout.CancelAfter(Silence);
            }
        }
        catch (OperationCanceledException) when (answer.Length > 0)
        {
            // That was the answer.
        }
        catch (OperationCanceledException)
        {
            throw new CampaignException($"no answer within {WaitTimeout}");
        }
        catch (SocketException)
        {
            // It has refused the rest of what was sent.
        }

        return Encoding.UTF8.GetString(answer.ToArray());
    }

    /// <summary>Sends a request that is right.</summary>
    /// <exception cref="CampaignException">It is refused.</exception>
    public async Task<string> DoAsync(string method, string path, string body = "")
    {
        var answer = await AskAsync(Encoding.UTF8.GetBytes(string.Create(
            CultureInfo.InvariantCulture,
            $"{method} {path} HTTP/1.1\r\nHost: docker\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: {body.Length}\r\n\r\n{body}")));
        return answer.StartsWith("HTTP/1.1 2", StringComparison.Ordinal) ? answer : throw new CampaignException($"{method} {path}: {answer}");
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
            await _process.WaitForExitAsync();
        }

        _process.Dispose();
        await _log.DisposeAsync();
    }

    private async Task StartAsync()
    {
        _process.Start();
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        for (var watch = Stopwatch.StartNew(); !File.Exists(_socket);)
        {
            if (_process.HasExited || watch.Elapsed > WaitTimeout)
            {
                throw new CampaignException("swarmd does not serve the Docker API; its log says why");
            }

            await Task.Delay(50);
        }

        await DoAsync("POST", "/swarm/init", """{"ListenAddr":"127.0.0.1:2377","AdvertiseAddr":"127.0.0.1","Availability":"drain"}""");
    }

    private void Write(string? line)
    {
        lock (_log)
        {
            if (line is not null && _log.BaseStream is { CanWrite: true })
            {
                _log.WriteLine(line);
            }
        }
    }
}
