namespace SwarmOrleans.Cli.Output;

/// <summary>A table as SwarmKit prints it: header, dashes, columns a few blanks apart.</summary>
internal sealed class TextTable(params string[] columns)
{
    private readonly List<string[]> _rows = [columns, [.. columns.Select(c => new string('-', c.Length))]];

    /// <summary>Blanks between columns.</summary>
    public int Gap { get; init; } = 2;

    /// <summary>The columns that a narrow terminal goes without, the least useful first.</summary>
    public string[] Optional { get; init; } =
        ["Duration", "Pause", "Added", "Image", "ID", "Membership", "Platform", "Last restored", "Front end"];

    public void Add(params string[] cells) => _rows.Add(Array.ConvertAll(cells, ControlCharacters.EscapeCell));

    public void WriteTo(TextWriter output)
    {
        if (output is EscapingWriter { TableWidth: { } width })
        {
            new TerminalTable(columns, _rows[2..], width).WriteTo(output, Optional);
            return;
        }

        var widths = Enumerable.Range(0, columns.Length).Select(i => _rows.Max(r => r[i].Length)).ToArray();
        foreach (var row in _rows)
        {
            output.WriteLine(string.Join(new string(' ', Gap), row.Select((cell, i) => cell.PadRight(widths[i]))).TrimEnd());
        }
    }
}
