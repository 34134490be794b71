using System.Text.RegularExpressions;

namespace SwarmOrleans.Recordings;

/// <summary>Runs the steps of a recording and says which of them end as they did with an engine.</summary>
internal sealed class Comparison(Lab lab, StepRunner steps, Dictionary<string, Circumstance> circumstances)
{
    private readonly List<Exchange> _exchanges = [];
    private int _equal;
    private int _different;
    private int _apart;

    /// <returns>0 when nothing is different without a known reason.</returns>
    public static async Task<int> RunAsync(
        Recording recording, string client, string version, string last, IReadOnlyCollection<string> shown, IReadOnlyCollection<string> engines, CancellationToken end)
    {
        await using var lab = await Lab.StartAsync(client, engines);
        Console.WriteLine($"logs: {lab.Logs}");
        var circumstances = Circumstance.Load(version);
        var comparison = new Comparison(lab, new StepRunner(lab, circumstances, version), circumstances);
        var unexplained = 0;
        foreach (var step in recording.Steps)
        {
            end.ThrowIfCancellationRequested();
            unexplained += await comparison.StepAsync(step, shown.Count == 0 || shown.Contains(step.Name)) ? 0 : 1;
            if (step.Name == last)
            {
                break;
            }
        }

        comparison.CompareAnswers(recording.Answers);
        var compared = comparison._equal + comparison._different;
        Console.WriteLine($"{comparison._equal} of {compared} equal ({100.0 * comparison._equal / compared:F1}%), {comparison._different} different, {comparison._apart} not applicable");
        return unexplained == 0 ? 0 : 1;
    }

    // False when it is different and nobody knows why.
    private async Task<bool> StepAsync(Step step, bool isShown)
    {
        var here = circumstances.GetValueOrDefault(step.Name);
        var (outcome, exchanges) = await steps.RunAsync(step);
        if (here?.NotApplicable is { } reason)
        {
            _apart++;
            Print("not applicable", step, reason);
            return true;
        }

        _exchanges.AddRange(lab.IsOurs(StepRunner.NodeOf(step)) ? exchanges : []);
        var ignored = here?.Ignore is { } ignore ? new Regex(ignore) : null;
        var found = new List<string>();
        if (outcome.Exit != step.Exit)
        {
            found.Add($"exit code {outcome.Exit}, not {step.Exit}");
        }

        Compare("output", step.Output, outcome.Output, ignored, found);
        Compare("errors", step.Errors, outcome.Errors, ignored, found);
        Compare("calls", step.Calls, outcome.Calls, ignored, found);
        (_equal, _different) = found.Count == 0 ? (_equal + 1, _different) : (_equal, _different + 1);
        if (isShown)
        {
            Print(found.Count == 0 ? "equal" : "different", step, found.Count == 0 ? "" : here?.Different ?? "");
            found.ForEach(line => Console.WriteLine($"    {line}"));
        }

        return found.Count == 0 || here?.Different is not null;
    }

    private static void Print(string verdict, Step step, string reason) =>
        Console.WriteLine(reason.Length == 0 ? $"{verdict}: {step.Name}" : $"{verdict}: {step.Name}: {reason}");

    // As sets: in which order tasks and nodes come is chance.
    private static void Compare(string what, IReadOnlyList<string> expected, IReadOnlyList<string> found, Regex? ignored, List<string> differences)
    {
        var (wanted, got) = (Kept(expected), Kept(found));
        differences.AddRange(wanted.Except(got).Select(line => $"{what} - {line}"));
        differences.AddRange(got.Except(wanted).Select(line => $"{what} + {line}"));

        HashSet<string> Kept(IReadOnlyList<string> lines) => [.. lines.Where(line => ignored?.IsMatch(line) != true)];
    }

    private void CompareAnswers(IReadOnlyList<Answer> expected)
    {
        var found = Exchange.Answers(_exchanges).ToDictionary(a => a.Call, a => a.Members);
        Console.WriteLine("members of answers:");
        foreach (var answer in expected.Where(a => found.ContainsKey(a.Call)))
        {
            var (missing, more) = (answer.Members.Except(found[answer.Call]).ToList(), found[answer.Call].Except(answer.Members).ToList());
            Console.WriteLine(missing.Count + more.Count == 0 ? $"equal: {answer.Call}" : $"different: {answer.Call}");
            missing.ForEach(m => Console.WriteLine($"    - {m}"));
            more.ForEach(m => Console.WriteLine($"    + {m}"));
        }
    }
}
