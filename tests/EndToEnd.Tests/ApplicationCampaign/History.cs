using System.Collections.Concurrent;
using System.Globalization;

namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>What happened, in the test's output and in a file beside the hosts' logs.</summary>
internal sealed class History(string file)
{
    private readonly ConcurrentQueue<string> _violations = new();
    private readonly Lock _lock = new();

    public IReadOnlyCollection<string> Violations => _violations;

    /// <summary>How long the swarm has for what it owes.</summary>
    public int TimeoutSeconds { get; set; } = 240;

    public void Note(string text)
    {
        var line = Stamp(text);
        TestContext.Current.TestOutputHelper?.WriteLine(line);
        lock (_lock)
        {
            File.AppendAllLines(file, [line]);
        }
    }

    public void Violation(string text)
    {
        _violations.Enqueue(Stamp(text));
        Note($"VIOLATION: {text}");
    }

    /// <summary>Waits for something that the swarm owes, and records a violation if it does not come.</summary>
    public async Task<bool> ExpectAsync(string what, Func<Task<bool>> condition)
    {
        try
        {
            await Wait.UntilAsync(what, condition, TimeoutSeconds);
            return true;
        }
        catch (LabException e)
        {
            Violation(e.Message);
            return false;
        }
    }

    private static string Stamp(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {text}");
}
