using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Joining;

/// <summary>
/// Passes <see cref="JoinWarnings"/> from the service to <c>swarmd join</c>, which knows neither the service's options
/// nor the cluster's settings. The command creates a file; the service fills and renames it with its first session,
/// or with the error that ends it before that.
/// </summary>
internal sealed class JoinWarningsFile(string stateDirectory)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly string _request = Path.Combine(stateDirectory, "join-warnings.wanted");
    private readonly string _answer = Path.Combine(stateDirectory, "join-warnings");
    private readonly string _error = Path.Combine(stateDirectory, "join-error");

    public void Request()
    {
        File.Delete(_answer);
        File.Delete(_error);
        File.WriteAllText(_request, "");
    }

    public void Answer(SessionMessage message)
    {
        if (message.Node?.Description is not null)
        {
            Write(_answer, JoinWarnings.Of(message.Node, message.EncryptNetworks));
        }
    }

    public void Fail(string error) => Write(_error, [error]);

    /// <returns>The warnings; null if the service has not answered in time.</returns>
    /// <exception cref="IOException">The service has failed.</exception>
    public async Task<string[]?> TakeAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        var begin = time.GetTimestamp();
        while (!File.Exists(_answer))
        {
            if (File.Exists(_error))
            {
                var error = await File.ReadAllTextAsync(_error, cancellationToken);
                File.Delete(_error);
                throw new IOException($"the swarmd service has failed: {error.Trim()}");
            }

            if (time.GetElapsedTime(begin) > timeout)
            {
                return null;
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }

        var warnings = await File.ReadAllLinesAsync(_answer, cancellationToken);
        File.Delete(_answer);
        return warnings;
    }

    private void Write(string file, IEnumerable<string> lines)
    {
        if (!File.Exists(_request))
        {
            return;
        }

        try
        {
            File.WriteAllLines(_request, lines);
            File.Move(_request, file, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The command reports that it got no answer.
        }
    }
}
