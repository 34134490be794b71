using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Monitoring;

/// <summary>
/// Knows the databases whose indexes another library has built. A task keeps its image, so one that has none of those
/// is not asked again.
/// </summary>
internal sealed class CollationWatch(
    Func<SwarmTask, CancellationToken, Task<IReadOnlyList<DatabaseCollation>?>> readAsync, TimeProvider time)
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    private volatile Dictionary<string, Answer> _answers = [];
    private Task _asking = Task.CompletedTask;

    /// <summary>A slow server's answer counts from the next call on.</summary>
    public async Task<List<DatabaseCollation>> FindMismatchesAsync(
        IReadOnlyList<SwarmTask> running, CancellationToken cancellationToken)
    {
        if (_asking.IsCompleted)
        {
            _asking = AskAllAsync(running, cancellationToken);
        }

        await _asking.WithinAsync(MaxWait, time, cancellationToken);
        return [.. running.SelectMany(task => _answers.GetValueOrDefault(task.Id)?.Mismatches ?? [])];
    }

    private static bool IsMismatch(DatabaseCollation database) =>
        database.RecordedVersion.Length > 0 && database.RecordedVersion != database.ActualVersion;

    private async Task AskAllAsync(IReadOnlyList<SwarmTask> running, CancellationToken cancellationToken)
    {
        var answers = new Dictionary<string, Answer>();
        foreach (var task in running)
        {
            var last = _answers.GetValueOrDefault(task.Id) ?? new Answer([], DateTimeOffset.MinValue, Retries.First);
            answers[task.Id] = last.Due <= time.GetUtcNow() ? await AskAsync(task, last, cancellationToken) : last;
        }

        _answers = answers;
    }

    private async Task<Answer> AskAsync(SwarmTask task, Answer last, CancellationToken cancellationToken)
    {
        if (await readAsync(task, cancellationToken) is not { } databases)
        {
            return last with { Due = time.GetUtcNow() + last.Pause, Pause = Retries.After(last.Pause) };
        }

        var mismatches = databases.Where(IsMismatch).ToList();
        return new Answer(mismatches, mismatches.Count > 0 ? time.GetUtcNow() : DateTimeOffset.MaxValue, Retries.First);
    }

    private sealed record Answer(List<DatabaseCollation> Mismatches, DateTimeOffset Due, TimeSpan Pause);
}
