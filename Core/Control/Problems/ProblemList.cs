using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Problems;

/// <summary>A symptom as a manager has followed it.</summary>
/// <param name="Problem">Frozen.</param>
/// <param name="IsListed">It has outlasted its delay.</param>
/// <param name="Age">For how long this manager has seen it, by no wall clock, and only until it became quiet.</param>
/// <param name="CriticalAge">The part of its age for which it has been critical.</param>
public sealed record ObservedProblem(Problem Problem, bool IsListed, TimeSpan Age, TimeSpan CriticalAge)
{
    /// <inheritdoc cref="Symptom.IsFinding" />
    public bool IsFinding { get; init; }
}

/// <summary>A manager's list of problems. Each source replaces its own symptoms. Safe for concurrent use.</summary>
public sealed class ProblemList(TimeProvider time)
{
    /// <summary>A longer cause is cut.</summary>
    public const int MaxCauseLength = 600;

    /// <summary>A problem that returns within this time has not ended.</summary>
    public static readonly TimeSpan MinAbsence = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, Dictionary<string, Entry>> _sources = [];
    private readonly Dictionary<string, Ending> _endings = [];
    private readonly Queue<Ending> _endingsInOrder = [];
    private readonly Lock _lock = new();
    private Dictionary<string, Entry>? _byId;

    /// <summary>The most severe first, then the oldest.</summary>
    public static IEnumerable<Problem> InOrder(IEnumerable<Problem> problems) => problems
        .OrderByDescending(problem => problem.Severity)
        .ThenBy(problem => problem.Since)
        .ThenBy(problem => problem.Id, StringComparer.Ordinal);

    /// <summary>The first of these, in order. A cause is not cut off in favour of its consequences.</summary>
    public static IReadOnlyList<Problem> First(int count, IReadOnlyList<Problem> ordered)
    {
        if (ordered.Count <= count)
        {
            return ordered;
        }

        var causes = ordered.Take(count / 2).Select(problem => problem.CausedBy).ToHashSet();
        return [.. InOrder(ordered.OrderByDescending(problem => causes.Contains(problem.Id)).Take(count))];
    }

    /// <summary>Replaces the symptoms of a source. Those that it had before keep their start time.</summary>
    public void Set(string source, IEnumerable<Symptom> symptoms)
    {
        var current = symptoms.ToList();
        lock (_lock)
        {
            ForgetOldEndings();
            _sources.Remove(source, out var before);
            if (before is not null || current.Count > 0)
            {
                _byId = null;
            }

            var entries = new Dictionary<string, Entry>();
            foreach (var symptom in current)
            {
                var predecessor = PredecessorOf(symptom, before?.GetValueOrDefault(symptom.Id));
                entries.TryAdd(symptom.Id, EntryOf(symptom, predecessor));
            }

            foreach (var (id, entry) in before ?? [])
            {
                if (!entries.ContainsKey(id) && IsListed(entry))
                {
                    NoteEnd(entry);
                }
            }

            if (entries.Count > 0)
            {
                _sources.Add(source, entries);
            }
        }
    }

    /// <summary>All symptoms, listed or not, in no order.</summary>
    public IReadOnlyList<ObservedProblem> Observe()
    {
        var observed = new List<ObservedProblem>();
        lock (_lock)
        {
            var byId = _byId ??= IndexById();
            Func<string, bool> lists = id => byId.TryGetValue(id, out var other) && IsListed(other);
            var firstStep = FirstStep(lists);
            foreach (var entry in byId.Values)
            {
                var end = entry.QuietAt ?? time.GetTimestamp();
                var age = time.GetElapsedTime(entry.SeenAt, end);
                var criticalAge = entry.CriticalAt < end ? time.GetElapsedTime(entry.CriticalAt.Value, end) : default;
                entry.SetCause(entry.CausedBy.FirstOrDefault(lists) ?? "");
                var problem = firstStep is null ? entry.Problem : WithoutCommands(entry.Problem, firstStep);
                observed.Add(new(problem, IsListed(entry), age, criticalAge) { IsFinding = entry.IsFinding });
            }
        }

        return observed;
    }

    /// <summary>The problems, in order.</summary>
    public IReadOnlyList<Problem> List() =>
        [.. InOrder(Observe().Where(observed => observed.IsListed).Select(observed => observed.Problem))];

    /// <summary>The critical symptoms that have not outlasted their delay, in order.</summary>
    public IReadOnlyList<Problem> Pending()
    {
        var unlisted = Observe().Where(observed => !observed.IsListed).Select(observed => observed.Problem);
        return [.. InOrder(unlisted.Where(problem => problem.Severity == Problem.Types.Severity.Critical))];
    }

    // What must happen before any change of the swarm; null for nothing.
    private static string? FirstStep(Func<string, bool> lists)
    {
        if (lists(ProblemKinds.QuorumLost))
        {
            return "restore quorum first";
        }

        return lists(ProblemKinds.SplitBrain) ? "end the split first" : null;
    }

    // Every command of a remedy changes the swarm.
    private static Problem WithoutCommands(Problem problem, string firstStep)
    {
        if (problem.Remedies.All(remedy => remedy.Commands.Count == 0))
        {
            return problem;
        }

        var manual = problem.Remedies.Where(remedy => remedy.Commands.Count == 0);
        var shown = problem.Clone();
        SetRemedies(shown, manual.DefaultIfEmpty(Remedy.Manual(firstStep).ToMessage()));
        return shown;
    }

    private static void SetRemedies(Problem problem, IEnumerable<ProblemRemedy> remedies)
    {
        problem.Remedies.Clear();
        problem.Remedies.AddRange(remedies);
        problem.Remedy = string.Join("; or ", problem.Remedies.Select(remedy => remedy.Text));
    }

    // A check can find what the store shows a moment later.
    private Dictionary<string, Entry> IndexById()
    {
        var byId = new Dictionary<string, Entry>();
        foreach (var (id, entry) in _sources.Values.SelectMany(entries => entries))
        {
            if (!byId.TryAdd(id, entry) && Supersedes(entry, byId[id]))
            {
                byId[id] = entry;
            }
        }

        return byId;
    }

    private static bool Supersedes(Entry entry, Entry other) =>
        !entry.IsFinding || (other.IsFinding && entry.Problem.Severity == Problem.Types.Severity.Critical);

    private bool IsListed(Entry entry) => time.GetElapsedTime(entry.SeenAt) >= entry.Delay;

    private void NoteEnd(Entry entry)
    {
        var ending = new Ending(entry, time.GetTimestamp());
        _endings[entry.Problem.Id] = ending;
        _endingsInOrder.Enqueue(ending);
    }

    private void ForgetOldEndings()
    {
        while (_endingsInOrder.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At) >= MinAbsence)
        {
            _endingsInOrder.Dequeue();
            var id = oldest.Entry.Problem.Id;
            if (ReferenceEquals(_endings.GetValueOrDefault(id), oldest))
            {
                _endings.Remove(id);
            }
        }
    }

    // The entry whose start the symptom keeps; null if it starts now.
    private Entry? PredecessorOf(Symptom symptom, Entry? present)
    {
        if (present is not null)
        {
            // The time in which all was normal does not count for a fault that follows.
            return present.Delay == Symptom.Unlimited ? null : present;
        }

        return symptom.Delay == Symptom.Unlimited ? null : _endings.GetValueOrDefault(symptom.Id)?.Entry;
    }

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
        };
        SetRemedies(problem, symptom.Remedies.Select(remedy => remedy.ToMessage()));

        // A listed problem stays listed: a service that has failed is not well again because its next task starts.
        var delay = before is not null && IsListed(before) ? TimeSpan.Zero : symptom.Delay;
        var timestamp = time.GetTimestamp();
        var isCritical = symptom.Severity == Problem.Types.Severity.Critical;
        var isQuiet = symptom.IsQuiet || symptom.Delay == Symptom.Unlimited;
        return new Entry(problem, before?.SeenAt ?? timestamp, delay)
        {
            CausedBy = symptom.CausedBy,
            IsFinding = symptom.IsFinding,
            CriticalAt = isCritical ? before?.CriticalAt ?? timestamp : null,
            QuietAt = isQuiet ? before?.QuietAt ?? timestamp : null,
        };
    }

    private sealed record Entry(Problem Problem, long SeenAt, TimeSpan Delay)
    {
        public Problem Problem { get; private set; } = Problem;

        public IReadOnlyList<string> CausedBy { get; init; } = [];

        public bool IsFinding { get; init; }

        public long? CriticalAt { get; init; }

        public long? QuietAt { get; init; }

        public void SetCause(string id)
        {
            if (Problem.CausedBy != id)
            {
                Problem = new Problem(Problem) { CausedBy = id };
            }
        }
    }

    private sealed record Ending(Entry Entry, long At);
}
