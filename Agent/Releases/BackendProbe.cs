using System.Net;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Releases;

/// <summary>Finds out whether a task is a web server or a FastCGI server, without asking for a page (REL-20).</summary>
internal sealed class BackendProbe(Func<string, ITaskController?> findTask, TimeProvider time)
{
    private const int MaxPorts = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // The request has no Host header, which Redis would log as an attack.
    private static readonly Question Http = new(
        Encoding.ASCII.GetBytes($"OPTIONS / HTTP/1.0\r\nUser-Agent: {ProxyProtocol.TestUserAgent}\r\n\r\n"),
        [.. "HTTP/"u8]);

    // FCGI_GET_VALUES for one variable, and the start of FCGI_GET_VALUES_RESULT.
    private static readonly Question FastCgi = new([1, 9, 0, 0, 0, 17, 0, 0, 15, 0, .. "FCGI_MPXS_CONNS"u8], [1, 10]);

    /// <summary>Serves the stream <see cref="StreamNames.BackendProbe"/>.</summary>
    public async Task ServeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var request = await stream.ReceiveAsync<LiveTaskRequest>(cancellationToken);
        var scanner = findTask(request.TaskId)?.PortScanner;
        var scan = scanner is null ? null : await scanner.ScanAsync([], cancellationToken);
        var result = new BackendProbeResult { Ports = { scan is null ? [] : await FindPortsAsync(scan) } };
        await stream.SendAsync(result, cancellationToken);
    }

    /// <summary>The task's ports that answer HTTP or FastCGI.</summary>
    public async Task<List<uint>> FindPortsAsync(PortScan scan)
    {
        var ports = ProbeSockets.ReachablePortsOf(scan).Take(MaxPorts).ToList();
        var answers = await Task.WhenAll(ports.Select(port => AnswersAsync(scan, port)));
        return [.. ports.Where((_, index) => answers[index])];
    }

    private static async Task<bool> AskAsync(
        PortScan scan, IPEndPoint listener, Question question, CancellationToken cancellationToken)
    {
        try
        {
            using var socket = ProbeSockets.Create(scan.ProcessId, listener.AddressFamily);
            await socket.ConnectAsync(listener, cancellationToken);
            await using var stream = new NetworkStream(socket);
            await stream.WriteAsync(question.Request, cancellationToken);
            var start = new byte[question.StartOfAnswer.Length];
            await stream.ReadExactlyAsync(start, cancellationToken);
            return start.SequenceEqual(question.StartOfAnswer);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }

    private async Task<bool> AnswersAsync(PortScan scan, uint port)
    {
        using var timeout = new CancellationTokenSource(Timeout, time);
        var listener = ProbeSockets.FindListener(scan, port)!;
        Question[] questions = [Http, FastCgi];
        var answers = false;
        await foreach (var attempt in Task.WhenEach(questions.Select(q => AskAsync(scan, listener, q, timeout.Token))))
        {
            if (await attempt)
            {
                answers = true;
                await timeout.CancelAsync();
            }
        }

        return answers;
    }

    private sealed record Question(byte[] Request, byte[] StartOfAnswer);
}
