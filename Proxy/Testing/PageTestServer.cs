using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Proxy;

/// <summary>Takes the agent's page tests on a socket of their own, so that a slow page delays no route.</summary>
internal sealed class PageTestServer(PageTester tester)
{
    public async Task ServeAsync(Socket listener)
    {
        while (true)
        {
            var connection = await listener.AcceptAsync();

            // Leaves the thread that polls the clients' sockets.
            _ = Task.Run(() => AnswerAsync(connection));
        }
    }

    private async Task AnswerAsync(Socket connection)
    {
        await using var agent = new NetworkStream(connection, ownsSocket: true);
        try
        {
            var request = await ProxyProtocol.ReadAsync<PageTestRequest>(agent, CancellationToken.None);
            var result = new PageTestResult { Answer = await tester.TestAsync(request) };
            await ProxyProtocol.WriteAsync(agent, result, CancellationToken.None);
        }
        catch (IOException)
        {
            // The agent has exited, or no longer needs the result.
        }
    }
}
