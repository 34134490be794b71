using System.Collections.Concurrent;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>What has happened in one run: the story for a failure, and the counts of its campaign.</summary>
internal sealed class Diary(SimWorld world, ConcurrentDictionary<Happening, int> counts)
{
    private const int ShownLines = 60;

    private readonly List<string> _lines = [];

    public void Note(string? line)
    {
        if (line is not null)
        {
            _lines.Add($"{world.Time.Elapsed:hh\\:mm\\:ss\\.f} {line}");
            world.Group.Scheduler.Note(line);
        }
    }

    public void Count(Happening happening, bool hasHappened = true)
    {
        if (hasHappened)
        {
            counts.AddOrUpdate(happening, 1, (_, count) => count + 1);
        }
    }

    public void Require(bool holds, string failure)
    {
        if (!holds)
        {
            throw Violation(nameof(AttachmentScenario), failure);
        }
    }

    public ViolationException Violation(string checker, string failure)
    {
        var view = world.Observer.Current;
        var tasks = view.All<SwarmTask>()
            .Where(t => t.Status.State <= TaskState.Running)
            .Select(t => $"{t.ServiceAnnotations.Name} {t.NodeId} {t.DesiredState} {t.Status.State} {t.Status.Err}");
        var lines = _lines.TakeLast(ShownLines).Concat(tasks).Prepend($"at {world.Time.Elapsed}: {failure}");
        return new ViolationException(checker, string.Join("\n  ", lines));
    }
}
