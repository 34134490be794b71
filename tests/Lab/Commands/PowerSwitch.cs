using System.Net.Sockets;

namespace SwarmOrleans.Lab.Commands;

/// <summary>Carries <c>lab power</c> to the lab's owner, whose children the hosts must be.</summary>
internal static class PowerSwitch
{
    private const string Done = "done";

    /// <summary>Answers requests, one at a time, until it is canceled.</summary>
    public static async Task ServeAsync(TestLab lab, Action onListening, CancellationToken cancellationToken)
    {
        using var listener = CreateSocket();
        listener.Bind(EndPointIn(lab.Directory));
        listener.Listen();
        onListening();
        while (true)
        {
            using var connection = await listener.AcceptAsync(cancellationToken);
            await using var stream = new NetworkStream(connection);
            using var reader = new StreamReader(stream);
            try
            {
                var answer = await SwitchAsync(lab, await reader.ReadLineAsync(cancellationToken) ?? "");
                await using var writer = new StreamWriter(stream);
                await writer.WriteAsync(answer);
            }
            catch (IOException)
            {
                // The client was interrupted.
            }
        }
    }

    /// <param name="directory">The lab's directory.</param>
    /// <param name="state">on or off.</param>
    /// <param name="host">The host's name.</param>
    public static async Task RequestAsync(string directory, string state, string host)
    {
        using var connection = CreateSocket();
        await connection.ConnectAsync(EndPointIn(directory));
        await using var stream = new NetworkStream(connection);
        await using var writer = new StreamWriter(stream, leaveOpen: true) { AutoFlush = true };
        await writer.WriteLineAsync($"{state} {host}");
        using var reader = new StreamReader(stream, leaveOpen: true);
        var answer = await reader.ReadToEndAsync();
        if (answer != Done)
        {
            throw new LabException(answer.Length > 0 ? answer : "the lab has ended");
        }
    }

    private static async Task<string> SwitchAsync(TestLab lab, string request)
    {
        var words = request.Split(' ', 2);
        if (lab.Hosts.FirstOrDefault(each => each.Name == words[^1]) is not { } host)
        {
            return $"there is no host {words[^1]}; the hosts are {string.Join(", ", lab.Hosts)}";
        }

        try
        {
            await (words[0] == "on" ? host.PowerOnAsync() : host.PowerOffAsync());
            return Done;
        }
        catch (LabException e)
        {
            return e.Message;
        }
    }

    private static Socket CreateSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static UnixDomainSocketEndPoint EndPointIn(string directory) => new(Path.Combine(directory, "power"));
}
