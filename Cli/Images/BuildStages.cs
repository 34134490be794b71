using System.Text.RegularExpressions;

namespace SwarmOrleans.Cli.Images;

/// <summary>
/// Reads from the classic builder's output the last image of each stage. The engine keeps those without a name, also
/// after a failed build. BuildKit leaves no images, and prints nothing to standard output.
/// </summary>
internal sealed partial class BuildStages
{
    private readonly List<string> _finished = [];
    private string? _current;
    private bool _isBase = true;

    /// <summary>Their short IDs. A base image is not among them.</summary>
    public IEnumerable<string> Images => _finished.Append(_current).OfType<string>().Distinct();

    public void Read(string line)
    {
        if (Step().Match(line) is { Success: true } step)
        {
            _isBase = step.Groups[1].Value.Equals("FROM", StringComparison.OrdinalIgnoreCase);
            if (_isBase && _current is not null)
            {
                _finished.Add(_current);
                _current = null;
            }
        }
        else if (!_isBase && Result().Match(line) is { Success: true } result)
        {
            _current = result.Groups[1].Value;
        }
    }

    [GeneratedRegex(@"^Step \d+/\d+ : (\w+)")]
    private static partial Regex Step();

    [GeneratedRegex("^ ---> ([0-9a-f]{12})$")]
    private static partial Regex Result();
}
