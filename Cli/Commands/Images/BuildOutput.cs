using System.Text.RegularExpressions;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>
/// Shows the output of one build. A terminal gets its last line in a live row, its warnings, and all of it if it fails.
/// </summary>
internal sealed partial class BuildOutput(GlobalOptions globals, string service, bool isConcurrent)
{
    // Beyond this, the output is printed and not held back.
    private const int MaxHeldCharacters = 16 << 20;

    private readonly Lock _lock = new();
    private readonly List<string> _held = [];
    private readonly HashSet<string> _warnings = [];
    private readonly long _began = TimeProvider.System.GetTimestamp();
    private readonly bool _holdsBack =
        globals.Live.IsOn && Environment.GetEnvironmentVariable("BUILDKIT_PROGRESS") != "plain";

    private long _length;

    /// <summary>False if the builder may write to standard error itself.</summary>
    public bool TakesErrors => isConcurrent || globals.Terminal.HasError;

    public void Begin() => globals.Live.Set(service, "building", RowState.Detail);

    public void Add(string line)
    {
        line = globals.Terminal.HasError ? Styles().Replace(line, "") : line;
        lock (_lock)
        {
            _held.Add(line);
            _length += line.Length + 1;
            if (!_holdsBack || _length > MaxHeldCharacters)
            {
                PrintHeld();
            }
            else if (Warning().IsMatch(line) && !Instruction().IsMatch(line) && _warnings.Add(line))
            {
                globals.Error.WriteLine($"{service} | {line}");
            }
            else if (!string.IsNullOrWhiteSpace(line))
            {
                globals.Live.Set(service, $"building: {line.Trim().Replace('\t', ' ')}", RowState.Detail);
            }
        }
    }

    public void End(bool hasSucceeded)
    {
        globals.Live.Remove(service);
        if (!hasSucceeded)
        {
            PrintHeld();
        }
        else if (globals.Live.IsOn)
        {
            var seconds = (long)Math.Ceiling(TimeProvider.System.GetElapsedTime(_began).TotalSeconds);
            globals.Error.WriteLine($"Built {service} in {Text.Span(new() { Seconds = seconds })}");
        }
    }

    [GeneratedRegex(@"\e\[[0-9;]*[mK]")]
    private static partial Regex Styles();

    [GeneratedRegex(@"(?i)(?<![\w/-])(warn|\w*warning|deprecat(ed|ion))(?=[\s:\]!]|$)(?! found)")]
    private static partial Regex Warning();

    // A builder's echo of the Dockerfile.
    [GeneratedRegex(@"^(Step [0-9]+/|#[0-9]+ \[[^\]]*[0-9]/[0-9]+\])")]
    private static partial Regex Instruction();

    private void PrintHeld()
    {
        foreach (var line in _held)
        {
            globals.Error.WriteLine(isConcurrent ? $"{service} | {line}" : line);
        }

        _held.Clear();
    }
}
