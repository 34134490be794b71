using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>A symptom as a manager has followed it.</summary>
/// <param name="Problem">Frozen.</param>
/// <param name="IsListed">It has outlasted its delay.</param>
/// <param name="Age">For how long this manager has seen it, whatever the wall clock did.</param>
public sealed record ObservedProblem(Problem Problem, bool IsListed, TimeSpan Age);

/// <summary>A manager's list of problems. Each source replaces its own symptoms. Safe for concurrent use.</summary>
public sealed class ProblemList(TimeProvider time)
{
    /// <summary>A longer cause is cut.</summary>
    public const int MaxCauseLength = 600;

    private readonly Dictionary<string, Dictionary<string, Entry>> _sources = [];
    private readonly Lock _lock = new();

    /// <summary>The most severe first, then the oldest.</summary>
    public static IEnumerable<Problem> InOrder(IEnumerable<Problem> problems) => problems
        .OrderByDescending(problem => problem.Severity)
        .ThenBy(problem => problem.Since)
        .ThenBy(problem => problem.Id, StringComparer.Ordinal);

    /// <summary>Replaces the symptoms of a source. Those that it had before keep their start time.</summary>
    public void Set(string source, IEnumerable<Symptom> symptoms)
    {
        ArgumentNullException.ThrowIfNull(symptoms);
        var current = symptoms.ToList();
        lock (_lock)
        {
            _sources.Remove(source, out var before);
            if (current.Count == 0)
            {
                return;
            }

            var entries = new Dictionary<string, Entry>();
            foreach (var symptom in current)
            {
                entries.TryAdd(symptom.Id, EntryOf(symptom, before?.GetValueOrDefault(symptom.Id)));
            }

            _sources.Add(source, entries);
        }
    }

    /// <summary>All symptoms, listed or not, in no order.</summary>
    public IReadOnlyList<ObservedProblem> Observe()
    {
        var observed = new List<ObservedProblem>();
        lock (_lock)
        {
            foreach (var entry in _sources.Values.SelectMany(entries => entries.Values))
            {
                observed.Add(new ObservedProblem(entry.Problem, IsListed(entry), time.GetElapsedTime(entry.SeenAt)));
            }
        }

        return observed;
    }

    /// <summary>The problems, in order.</summary>
    public IReadOnlyList<Problem> List() =>
        [.. InOrder(Observe().Where(observed => observed.IsListed).Select(observed => observed.Problem))];

    private bool IsListed(Entry entry) => time.GetElapsedTime(entry.SeenAt) >= entry.Delay;

    private Entry EntryOf(Symptom symptom, Entry? before)
    {
        var now = time.GetUtcNow();
        var since = symptom.Since < now ? symptom.Since.Value : now;
        var problem = new Problem
        {
            Id = symptom.Id,
            Kind = symptom.Kind,
            Severity = symptom.Severity,
            Object = symptom.Subject,
            Since = before?.Problem.Since ?? Timestamp.FromDateTimeOffset(since),
            Cause = Truncation.To(MaxCauseLength, symptom.Cause),
            Remedy = symptom.Remedy,
        };

        // A listed problem stays listed: a service that has failed is not well again because its next task starts.
        var delay = before is not null && IsListed(before) ? TimeSpan.Zero : symptom.Delay;
        return new Entry(problem, before?.SeenAt ?? time.GetTimestamp(), delay);
    }

    private sealed record Entry(Problem Problem, long SeenAt, TimeSpan Delay);
}
