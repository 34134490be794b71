using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Joining;

/// <summary>
/// Passes <see cref="JoinWarnings"/> from the service to <c>swarmd join</c>, which knows neither the service's options
/// nor the cluster's settings. The command creates a file; the service fills and renames it with its first session.
/// </summary>
internal sealed class JoinWarningsFile(string stateDirectory)
{
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _request = Path.Combine(stateDirectory, "join-warnings.wanted");
    private readonly string _answer = Path.Combine(stateDirectory, "join-warnings");

    public void Request()
    {
        File.Delete(_answer);
        File.WriteAllText(_request, "");
    }

    public void Answer(SessionMessage message)
    {
        if (message.Node?.Description is null || !File.Exists(_request))
        {
            return;
        }

        try
        {
            File.WriteAllLines(_request, JoinWarnings.Of(message.Node, message.EncryptNetworks));
            File.Move(_request, _answer, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The command reports that it got no answer.
        }
    }

    public async Task<string[]> TakeAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (!File.Exists(_answer))
        {
            if (time.GetElapsedTime(begin) > AnswerTimeout)
            {
                return ["the service has not said whether this node can run containers; run swarmctl doctor"];
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        var warnings = await File.ReadAllLinesAsync(_answer, cancellationToken);
        File.Delete(_answer);
        return warnings;
    }
}
