namespace SwarmOrleans.Cli.Output;

/// <summary>
/// Fits a table to a terminal, with the name first. It leaves out empty and optional columns, and moves what still does
/// not fit below its row. No cell is cut.
/// </summary>
internal sealed class TerminalTable(string[] headers, List<string[]> rows, int width)
{
    private const string Gap = "  ";

    // A longer sentence does not push other columns out, and a narrower column is not worth wrapping in.
    private const int ProseWidth = 30;

    private static readonly string[] Prose = ["Error", "Note", "Reason", "Detail", "Why", "Message", "Conditions"];

    private readonly List<int> _shown = [.. Enumerable.Range(0, headers.Length)];
    private readonly SortedSet<int> _below = [];
    private readonly int[] _widths =
        [.. headers.Select((_, column) => rows.Prepend(headers).Max(row => row[column].Length))];

    private int Excess => _shown.Sum(column => _widths[column] + Gap.Length) - Gap.Length - width;

    public void WriteTo(TextWriter output, IEnumerable<string> optional)
    {
        if (headers is ["ID", "Name", ..])
        {
            _shown.Remove(0);
            _shown.Add(0);
        }

        Fit(optional);
        WriteRow(output, headers);
        WriteRow(output, Array.ConvertAll(headers, header => new string('-', header.Length)));
        foreach (var row in rows)
        {
            WriteRow(output, row);
            var notes = _below.Where(column => row[column].Length > 0).Select(c => $"{headers[c]}: {row[c]}");
            foreach (var line in notes.SelectMany(note => WordWrap.Split(note, width - Gap.Length)))
            {
                output.WriteLine(Gap + line);
            }
        }
    }

    private void Fit(IEnumerable<string> optional)
    {
        var others = _shown[1..];
        if (rows.Count > 0)
        {
            _shown.RemoveAll(column => others.Contains(column) && rows.TrueForAll(row => row[column].Length == 0));
        }

        var prose = others.Where(column => Prose.Contains(headers[column])).OrderByDescending(c => _widths[c]).ToList();
        MoveBelow(prose.Where(column => _widths[column] > ProseWidth));
        foreach (var header in optional.TakeWhile(_ => Excess > 0))
        {
            _shown.RemoveAll(column => others.Contains(column) && headers[column] == header);
        }

        MoveBelow(prose);
        if (Excess > 0 && _widths[_shown[^1]] - Excess >= ProseWidth)
        {
            _widths[_shown[^1]] -= Excess;
        }

        MoveBelow(others.OrderByDescending(column => _widths[column]));
    }

    private void MoveBelow(IEnumerable<int> columns)
    {
        foreach (var column in columns)
        {
            if (Excess > 0 && _shown.Remove(column))
            {
                _below.Add(column);
            }
        }
    }

    private void WriteRow(TextWriter output, string[] row)
    {
        var start = string.Concat(_shown[..^1].Select(column => row[column].PadRight(_widths[column]) + Gap));
        foreach (var part in WordWrap.Split(row[_shown[^1]], _widths[_shown[^1]]))
        {
            output.WriteLine((start + part).TrimEnd());
            start = new string(' ', start.Length);
        }
    }
}
